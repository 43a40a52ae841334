package io.rollcall.mock.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Builds a byte array. Strings are encoded with one byte per character if possible, and otherwise as UTF-8. */
final class Output {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    Output add(String text) {
        boolean latin = text.chars().allMatch(c -> c < 256);
        return add(text.getBytes(latin ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8));
    }

    Output add(byte[] more) {
        bytes.writeBytes(more);
        return this;
    }

    Output add(byte[] more, int offset, int length) {
        bytes.write(more, offset, length);
        return this;
    }

    byte[] bytes() {
        return bytes.toByteArray();
    }
}
