package io.rollcall.spring.invariants;

import io.rollcall.spring.invariants.Exchange.Request;

/** One aspect in which the balanced form of a client behaved differently. A missing value is {@code "none"}. */
record Difference(Client client, Request request, String aspect, String plain, String balanced) {
    static final String NONE = "none";
    static final String BODY_RUNS = "the number of times that the body was produced";

    Client.Family family() {
        return client.family();
    }

    boolean isIn(String name) {
        return aspect.equals(name);
    }

    boolean isAdded(String name) {
        return isIn(name) && plain.equals(NONE);
    }

    boolean isRemoved(String name) {
        return isIn(name) && balanced.equals(NONE);
    }

    @Override
    public String toString() {
        return "%s: %s is %.150s instead of %.150s for %s, response %s"
                .formatted(
                        client,
                        aspect,
                        balanced,
                        plain,
                        new Exchange("", request),
                        request.headers().get(RecordingServer.SCRIPT_HEADER));
    }
}
