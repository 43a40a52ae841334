package io.rollcall.mock.fuzz;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Encodes a request body as bytes, sometimes incorrectly. */
final class Bodies {
    /** Invalid UTF-8: overlong forms, lone surrogates, values beyond Unicode, truncated sequences and stray bytes. */
    private static final String[] INVALID_UTF8 = {
        "c0af",
        "e080af",
        "f08080af",
        "c080",
        "eda080",
        "edb080",
        "f4908080",
        "f8888080",
        "fc8484848484",
        "ff",
        "fe",
        "c3",
        "e282",
        "f09f98",
        "80",
        "bf",
        "c328",
        "e228a1",
        "f0288cbc"
    };

    private Bodies() {}

    static byte[] generate(SeededRandom random) {
        String text = JsonTexts.generate(random);
        if (!random.oneIn(4)) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        return switch (random.nextInt(4)) {
            case 0 -> text.getBytes(charset(random));
            case 1 -> random.bytes(2_000);
            case 2 ->
                "x"
                        .repeat(random.pick(65_535, 65_536, 65_537, 200_000, 1_100_000))
                        .getBytes(StandardCharsets.US_ASCII);
            default ->
                insertAtRandom(
                        random,
                        text.getBytes(StandardCharsets.UTF_8),
                        HexFormat.of().parseHex(random.pick(INVALID_UTF8)));
        };
    }

    private static Charset charset(SeededRandom random) {
        return random.pick(
                StandardCharsets.UTF_16,
                StandardCharsets.UTF_16LE,
                StandardCharsets.UTF_16BE,
                Charset.forName("UTF-32"),
                StandardCharsets.ISO_8859_1);
    }

    private static byte[] insertAtRandom(SeededRandom random, byte[] text, byte[] insertion) {
        int offset = random.nextInt(text.length + 1);
        Output bytes = new Output();
        return bytes.add(text, 0, offset)
                .add(insertion)
                .add(text, offset, text.length - offset)
                .bytes();
    }
}
