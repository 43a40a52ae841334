package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The example documents of the tests. */
final class Examples {
    private static final Path ROOT = Path.of("src/test/resources");

    private Examples() {}

    /** An invalid document lists its problems in comments. */
    record InvalidDocument(String name, String text) {
        List<String> problems() {
            return text.lines()
                    .filter(line -> line.startsWith("#! "))
                    .map(line -> line.substring(3))
                    .toList();
        }

        /** Returns whether the schema can detect the problems of this example. */
        boolean isDetectableBySchema() {
            return text.lines().noneMatch(line -> line.startsWith("#~ "));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static String text(String name) {
        try {
            return Files.readString(ROOT.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the policy of the service, which must exist. */
    static ServicePolicy policy(RuleDocument document, String service) {
        return Objects.requireNonNull(document.policies().get(service), service);
    }

    static Stream<String> listNames(String folder) {
        try (Stream<Path> files = Files.list(ROOT.resolve(folder))) {
            return files.map(file -> folder + "/" + file.getFileName()).sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Stream<InvalidDocument> invalidDocuments(String folder) {
        return listNames(folder).map(name -> new InvalidDocument(name, text(name)));
    }
}
