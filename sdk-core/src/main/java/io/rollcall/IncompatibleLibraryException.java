package io.rollcall;

import io.rollcall.internal.library.Incompatibility;
import io.rollcall.internal.library.Library;
import io.rollcall.model.RollcallException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A library on the class path is not the one that the SDK needs, because another dependency or a BOM decides its
 * version: OkHttp, okio, resilience4j or Jackson. The message names each library with the jar and version found, and
 * the version expected.
 *
 * <p>Immutable.
 *
 * @since 0.1
 */
public final class IncompatibleLibraryException extends RollcallException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    private IncompatibleLibraryException(String problem, String remedy, Throwable cause) {
        super(problem + ". Next: " + remedy, cause);
        this.problem = problem;
        this.remedy = remedy;
    }

    /** @throws IncompatibleLibraryException if one of these libraries is incompatible */
    static void check(Set<Library> needed) {
        List<Incompatibility> found = needed.stream()
                .flatMap(library -> library.incompatibility().stream())
                .toList();
        if (!found.isEmpty()) {
            throw new IncompatibleLibraryException(
                    found.stream().map(Incompatibility::problem).collect(Collectors.joining("\n")),
                    "put this first into the dependencyManagement of your pom; mvn dependency:tree shows where the"
                            + " other version comes from:\n"
                            + found.stream().map(Incompatibility::pomLines).collect(Collectors.joining())
                            + "With Gradle, add to the dependencies:\n"
                            + found.stream().map(Incompatibility::gradleLines).collect(Collectors.joining()),
                    found.get(0).missing());
        }
    }

    /** What is wrong, a line for each library: the jars and versions that were found, and what is expected. */
    public String problem() {
        return problem;
    }

    /** What to do, with the lines for Maven and Gradle. */
    public String remedy() {
        return remedy;
    }
}
