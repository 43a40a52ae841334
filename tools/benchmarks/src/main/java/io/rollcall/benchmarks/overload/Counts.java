package io.rollcall.benchmarks.overload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;

/** Two counters that a server process reports. Their meaning depends on the kind of process. */
record Counts(long first, long second) {
    /** The endpoint that returns the counters. */
    static final String PATH = "/counts";

    static Counts fetch(int port) throws IOException {
        try (InputStream response =
                URI.create("http://127.0.0.1:" + port + PATH).toURL().openStream()) {
            String[] numbers = new String(response.readAllBytes(), US_ASCII).split(" ", 2);
            return new Counts(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
        }
    }

    Counts plus(Counts other) {
        return new Counts(first + other.first, second + other.second);
    }

    @Override
    public String toString() {
        return first + " " + second;
    }
}
