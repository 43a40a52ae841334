package io.rollcall.spring.apps;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads the applications' poms as strings. */
final class Poms {
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");

    private Poms() {}

    static String read(String module) throws IOException {
        return Files.readString(Path.of("..", module, "pom.xml"));
    }

    /** Returns the {@code <dependency>} elements in {@code text}, without whitespace between tags. */
    static List<String> dependencies(String text) {
        return DEPENDENCY
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .map(element -> element.replaceAll(">\\s+<", "><"))
                .toList();
    }
}
