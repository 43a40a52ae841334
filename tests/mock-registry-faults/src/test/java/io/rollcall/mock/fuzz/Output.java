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

    Output add(byte[] data) {
        bytes.writeBytes(data);
        return this;
    }

    Output add(byte[] data, int offset, int length) {
        bytes.write(data, offset, length);
        return this;
    }

    byte[] bytes() {
        return bytes.toByteArray();
    }
}
