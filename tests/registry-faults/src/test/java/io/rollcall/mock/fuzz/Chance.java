package io.rollcall.mock.fuzz;

import java.util.List;
import java.util.SplittableRandom;

/** Makes random choices that are determined by a seed. Not thread-safe. */
final class Chance {
    private final SplittableRandom random;

    Chance(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns true with a probability of 1 in {@code times}. */
    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive). */
    int below(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive), with a strong bias toward small numbers. */
    int skewed(int bound) {
        double share = random.nextDouble();
        return (int) (bound * share * share * share * share);
    }

    @SafeVarargs
    final <T> T of(T... options) {
        return options[random.nextInt(options.length)];
    }

    <T> T of(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    /** Returns up to {@code maximum} random bytes. */
    byte[] bytes(int maximum) {
        byte[] bytes = new byte[random.nextInt(maximum + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a random string of printable ASCII characters. */
    String printable(int maximum) {
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(maximum + 1); length > 0; length--) {
            text.append((char) random.nextInt(' ', 127));
        }
        return text.toString();
    }

    /** Returns a random string of Latin-1 characters, including control characters. */
    String latin(int maximum) {
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(maximum + 1); length > 0; length--) {
            text.append((char) random.nextInt(256));
        }
        return text.toString();
    }
}
