package io.rollcall.mock.internal.check;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.StreamReadConstraints;

/** Decodes and sanitizes untrusted strings from clients. */
public final class ClientText {
    public static final int MAX_JSON_DEPTH = 16;
    public static final StreamReadConstraints JSON_LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(MAX_JSON_DEPTH)
            .maxNumberLength(64)
            .build();

    private ClientText() {}

    /**
     * Makes a client's string safe to display by truncating it to {@code maxLength} and replacing control characters.
     */
    public static String displayText(String text, int maxLength) {
        String excerpt = text.length() <= maxLength ? text : text.substring(0, maxLength) + "…";
        return excerpt.replaceAll("[\\p{Cntrl}\\p{Cs}]", "?");
    }

    /**
     * Decodes bytes as strict UTF-8. Do not leave decoding to a JSON or XML parser, because those parsers accept
     * overlong UTF-8 sequences.
     *
     * @throws CharacterCodingException if the bytes are not valid UTF-8
     */
    public static String decodeUtf8(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }
}
