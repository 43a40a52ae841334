package io.rollcall.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.rollcall.model.Experimental;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.Priority;

/**
 * Micrometer meters for a {@link LoadShedder}. The meters report the concurrency limit, the requests in progress and
 * the rejected requests. The Spring starter binds them automatically. See docs/reference/metrics.md for the meter
 * names.
 *
 * <pre>{@code
 * new LoadShedderMetrics(shedder).bindTo(meterRegistry);
 * }</pre>
 *
 * <p>This class is immutable.
 *
 * @since 0.1
 */
@Experimental
@SuppressWarnings("exports") // Micrometer is optional, so the module cannot require it transitively.
public final class LoadShedderMetrics implements MeterBinder {
    private final LoadShedder shedder;

    /** Creates a binder for the meters of {@code shedder}. */
    public LoadShedderMetrics(LoadShedder shedder) {
        this.shedder = shedder;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("rollcall.server.limit", shedder, LoadShedder::limit)
                .description("Maximum number of requests that the server handles concurrently")
                .register(registry);
        Gauge.builder("rollcall.server.in.progress", shedder, LoadShedder::inProgress)
                .description("Requests that the server is currently handling")
                .register(registry);
        for (Priority priority : Priority.values()) {
            FunctionCounter.builder("rollcall.server.rejected", shedder, source -> source.rejected(priority))
                    .description("Requests rejected because the server was overloaded")
                    .tag("priority", RollcallMetrics.tagValue(priority))
                    .register(registry);
        }
    }
}
