package io.rollcall.testing.process;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ways in which editors and shells save the same text. Every reader of a user's file must accept all of them. */
public enum FileForm {
    PLAIN,
    BYTE_ORDER_MARK,
    /** What {@code >} writes in Windows PowerShell. */
    UTF_16_LITTLE_ENDIAN,
    UTF_16_BIG_ENDIAN,
    CRLF,
    TRAILING_WHITE_SPACE,
    /** Emojis in the place of {@link #REMARK}. */
    EMOJI;

    /** Marks a place that can hold any text, such as a comment. */
    public static final String REMARK = "REMARK";

    private static final String SIREN = "\uD83D\uDEA8";

    /** Writes {@code text} in this form, and returns {@code file}. */
    public Path write(Path file, String text) throws IOException {
        return Files.write(file, encode(text));
    }

    private byte[] encode(String text) {
        return switch (this) {
            case PLAIN -> text.getBytes(UTF_8);
            case BYTE_ORDER_MARK -> ('\uFEFF' + text).getBytes(UTF_8);
            case UTF_16_LITTLE_ENDIAN -> ('\uFEFF' + text.replace("\n", "\r\n")).getBytes(UTF_16LE);
            case UTF_16_BIG_ENDIAN -> ('\uFEFF' + text).getBytes(UTF_16BE);
            case CRLF -> text.replace("\n", "\r\n").getBytes(UTF_8);
            case TRAILING_WHITE_SPACE -> (text.replace("\n", " \t\n") + "\n \n").getBytes(UTF_8);
            // Parsers read in blocks. One of the two runs has a surrogate pair at the end of each block.
            case EMOJI ->
                text.replace(REMARK, SIREN.repeat(1100) + "-" + SIREN.repeat(1100))
                        .getBytes(UTF_8);
        };
    }
}
