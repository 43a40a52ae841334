package io.rollcall.testing.process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the queries and limits of the canary analysis from its page, so that the tests have no copy of them. */
public final class CanaryAnalysis {
    private static final Path PAGE = Path.of("../../docs/guides/observability.md");
    private static final Pattern CHECK =
            Pattern.compile("must be (below|above) ([\\d.]*\\d).*?```promql(.*?)```", Pattern.DOTALL);

    private CanaryAnalysis() {}

    /** Returns one PromQL expression per query, which has a value if version 2.0.0 of user-service passes. */
    public static List<String> conditions() {
        String page = readPage();
        List<String> conditions = CHECK.matcher(page)
                .results()
                .map(check -> "(%s) %s %s"
                        .formatted(
                                check.group(3).replaceAll("\\s+", " "),
                                check.group(1).equals("below") ? "<" : ">",
                                check.group(2)))
                .toList();
        assertThat(conditions).as("queries with a limit").hasSize(page.split("```promql").length - 1);
        return conditions;
    }

    /** Returns a PromQL expression that is 1 if the canary passes all queries, and 0 otherwise. */
    public static String verdict() {
        return conditions().stream().collect(joining(" and ", "count(", ") or vector(0)"));
    }

    private static String readPage() {
        try {
            return Files.readString(PAGE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
