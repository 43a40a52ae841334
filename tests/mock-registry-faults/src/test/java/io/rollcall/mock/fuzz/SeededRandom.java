package io.rollcall.mock.fuzz;

import java.util.List;
import java.util.SplittableRandom;

/** Makes random choices that are determined by a seed. Not thread-safe. */
final class SeededRandom {
    private final SplittableRandom random;

    SeededRandom(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns true with a probability of 1 in {@code times}. */
    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive). */
    int nextInt(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a number from 0 (inclusive) to {@code bound} (exclusive), with a strong bias toward small numbers. */
    int nextSkewedInt(int bound) {
        double share = random.nextDouble();
        return (int) (bound * share * share * share * share);
    }

    @SafeVarargs
    final <T> T pick(T... options) {
        return options[random.nextInt(options.length)];
    }

    <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    /** Returns up to {@code maxLength} random bytes. */
    byte[] bytes(int maxLength) {
        byte[] bytes = new byte[random.nextInt(maxLength + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a random string of printable ASCII characters. */
    String printable(int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(maxLength + 1); length > 0; length--) {
            text.append((char) random.nextInt(' ', 127));
        }
        return text.toString();
    }

    /** Returns a random string of Latin-1 characters, including control characters. */
    String latin(int maxLength) {
        StringBuilder text = new StringBuilder();
        for (int length = random.nextInt(maxLength + 1); length > 0; length--) {
            text.append((char) random.nextInt(256));
        }
        return text.toString();
    }
}
