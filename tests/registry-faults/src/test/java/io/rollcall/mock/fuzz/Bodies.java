package io.rollcall.mock.fuzz;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Encodes a request body as bytes, sometimes incorrectly. */
final class Bodies {
    /** Invalid UTF-8: overlong forms, lone surrogates, values beyond Unicode, truncated sequences and stray bytes. */
    private static final String[] NO_UTF8 = {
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

    static byte[] any(Chance chance) {
        String text = JsonTexts.any(chance);
        if (!chance.oneIn(4)) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        return switch (chance.below(4)) {
            case 0 -> text.getBytes(charset(chance));
            case 1 -> chance.bytes(2_000);
            case 2 ->
                "x"
                        .repeat(chance.of(65_535, 65_536, 65_537, 200_000, 1_100_000))
                        .getBytes(StandardCharsets.US_ASCII);
            default ->
                with(
                        chance,
                        text.getBytes(StandardCharsets.UTF_8),
                        HexFormat.of().parseHex(chance.of(NO_UTF8)));
        };
    }

    private static Charset charset(Chance chance) {
        return chance.of(
                StandardCharsets.UTF_16,
                StandardCharsets.UTF_16LE,
                StandardCharsets.UTF_16BE,
                Charset.forName("UTF-32"),
                StandardCharsets.ISO_8859_1);
    }

    private static byte[] with(Chance chance, byte[] text, byte[] inserted) {
        int at = chance.below(text.length + 1);
        Output bytes = new Output();
        return bytes.add(text, 0, at)
                .add(inserted)
                .add(text, at, text.length - at)
                .bytes();
    }
}
