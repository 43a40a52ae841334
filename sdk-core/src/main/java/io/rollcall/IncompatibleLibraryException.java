package io.rollcall;

import io.rollcall.internal.library.Incompatibility;
import io.rollcall.internal.library.Library;
import io.rollcall.model.RollcallException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Thrown if the class path contains an incompatible version of OkHttp, okio, resilience4j or Jackson. This usually
 * happens because another dependency or a BOM overrides the version. For each library, the message shows the jar, the
 * version found and the version expected.
 *
 * <p>This class is immutable.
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

    /**
     * Checks the versions of the given libraries.
     *
     * @throws IncompatibleLibraryException if any of the libraries is incompatible
     */
    static void requireCompatible(Set<Library> libraries) {
        List<Incompatibility> incompatibilities = libraries.stream()
                .flatMap(library -> library.incompatibility().stream())
                .toList();
        if (!incompatibilities.isEmpty()) {
            throw new IncompatibleLibraryException(
                    incompatibilities.stream().map(Incompatibility::problem).collect(Collectors.joining("\n")),
                    "add the following at the top of dependencyManagement in your pom, and remove the versions"
                            + " that you have set for these libraries. Run mvn dependency:tree to see where the other"
                            + " version comes from.\n"
                            + incompatibilities.stream()
                                    .map(Incompatibility::pomLines)
                                    .collect(Collectors.joining())
                            + "With Gradle, add to the dependencies:\n"
                            + incompatibilities.stream()
                                    .map(Incompatibility::gradleLines)
                                    .collect(Collectors.joining())
                            + "The plugin io.spring.dependency-management overrides these lines. With that plugin, import"
                            + " each BOM with mavenBom, after all other BOMs.",
                    incompatibilities.get(0).cause());
        }
    }

    /** Returns one line for each incompatible library, with the jars and versions found and the version expected. */
    public String problem() {
        return problem;
    }

    /** Returns instructions that fix the problem, including snippets for Maven and Gradle. */
    public String remedy() {
        return remedy;
    }
}
