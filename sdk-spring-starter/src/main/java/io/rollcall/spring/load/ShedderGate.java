package io.rollcall.spring.load;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.LoadShedder.Admitted;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The admission logic that the servlet and WebFlux load shedding filters share. This record is thread-safe.
 *
 * @param loadSheddingExemptPaths the paths that are exempt from load shedding, including their subpaths
 * @param reporting whether to report the load in response headers
 */
record ShedderGate(LoadShedder shedder, List<String> loadSheddingExemptPaths, boolean reporting) {
    private static final Optional<Admitted> ALWAYS = Optional.of(status -> {});

    /** Admits or rejects a request. For a rejected request, sets the response headers and returns an empty optional. */
    Optional<Admitted> admit(
            String path, Function<String, @Nullable String> request, BiConsumer<String, String> response) {
        if (loadSheddingExemptPaths.stream().anyMatch(free -> path.equals(free) || path.startsWith(free + "/"))) {
            return ALWAYS;
        }
        String report = reporting ? shedder.report() : null;
        if (report != null) {
            response.accept(RollcallHeaders.LOAD_METRICS, report);
        }
        Optional<Admitted> admitted = shedder.admit(request);
        if (admitted.isEmpty()) {
            LoadShedder.setRejectionHeaders(response);
        }
        return admitted;
    }
}
