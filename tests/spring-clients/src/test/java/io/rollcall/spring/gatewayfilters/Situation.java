package io.rollcall.spring.gatewayfilters;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The state of the service that a route calls. Live instances follow the script, and then repeat its last step. */
enum Situation {
    HEALTHY("shop", "200"),
    REDIRECT("shop", "302"),
    ONE_DEAD("half", "200"),
    FIRST_503("shop", "503", "200"),
    FIRST_CLOSES("shop", "close", "200"),
    FIRST_HANGS("slow", "hang", "200"),
    DEAD_AND_503("half", "503"),
    FIRST_503_THEN_CLOSES("shop", "503", "close"),
    ALL_503("shop", "503"),
    ALL_RESET("shop", "reset"),
    ALL_DEAD("down"),
    NO_INSTANCE("none");

    /** The timeout of the routes to the service of {@link #FIRST_HANGS}. Other routes have no short timeout. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    final String service;
    private final List<String> script;

    Situation(String service, String... script) {
        this.service = service;
        this.script = List.of(script);
    }

    static List<String> services() {
        return Stream.of(values())
                .map(situation -> situation.service)
                .distinct()
                .toList();
    }

    String step(int index) {
        return script.get(Math.min(index, script.size() - 1));
    }

    boolean isHealthy() {
        return this == HEALTHY || this == REDIRECT;
    }

    boolean needsOneRetry() {
        return this == ONE_DEAD || this == FIRST_503 || this == FIRST_CLOSES;
    }

    /** Limits the rarer situations to the routes whose filters react to a failure or a response. */
    boolean appliesTo(String route) {
        return switch (this) {
            case HEALTHY, ONE_DEAD, FIRST_503 -> true;
            case FIRST_HANGS -> route.contains("timeout");
            default -> route.matches("(?i).*(no filter|retry|breaker|status|location|body|cache).*");
        };
    }
}
