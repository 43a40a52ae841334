package io.rollcall.spring.gatewayfilters;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A request or a response, without the parts that differ between any two requests. */
record Message(List<String> lines) {
    private static final Pattern IGNORED_HEADER = Pattern.compile(
            "date|connection|keep-alive|x-visit|x-route|x-forwarded-port|x-rollcall-.*|.*-exception-message|root-cause-.*");
    private static final Pattern VARYING_TEXT =
            Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+|(?<=max-age=)\\d+|(?<=SESSION=|case=)[\\w-]+");
    private static final String ERROR_PAGE = "the gateway's error page";

    static Message of(String firstLine, Map<String, List<String>> headers, String body) {
        if (body.contains("\"timestamp\"")) {
            return new Message(List.of(firstLine, ERROR_PAGE));
        }
        List<String> lines = new ArrayList<>(List.of(firstLine, "body: " + body));
        headers.forEach((name, values) -> {
            if (!IGNORED_HEADER.matcher(name).matches()) {
                lines.add(name + ": " + values);
            }
        });
        lines.replaceAll(line -> VARYING_TEXT.matcher(line).replaceAll("_"));
        return new Message(lines);
    }

    /** Describes how this message differs from the most similar of the expected messages. */
    String describeDifference(List<Message> expectedMessages) {
        return expectedMessages.stream()
                .map(expected -> expected.linesMissingIn(this) + " became " + linesMissingIn(expected))
                .min(Comparator.comparingInt(String::length))
                .orElse("unexpected " + lines);
    }

    private List<String> linesMissingIn(Message other) {
        return lines.stream().filter(line -> !other.lines.contains(line)).toList();
    }
}
