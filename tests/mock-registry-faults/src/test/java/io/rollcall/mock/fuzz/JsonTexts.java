package io.rollcall.mock.fuzz;

import java.util.ArrayList;
import java.util.List;

/** Generates valid and invalid JSON bodies for registrations and heartbeats. */
final class JsonTexts {
    private JsonTexts() {}

    static String generate(SeededRandom random) {
        if (random.oneIn(3)) {
            return valid(random);
        }
        String text = random.oneIn(5) ? heartbeat(random) : registration(random);
        return random.oneIn(3) ? corrupt(random, text) : text;
    }

    private static String valid(SeededRandom random) {
        return "{\"serviceName\":\"" + Names.validService(random)
                + "\",\"ip\":\"10.0.0.1\",\"port\":80,\"instanceId\":\""
                + Names.validId(random) + "\",\"generation\":" + random.nextInt(3) + ",\"metadata\":{\"k\":\""
                + "x".repeat(random.nextSkewedInt(1_000)) + "\"}}";
    }

    private static String registration(SeededRandom random) {
        List<String> fields = new ArrayList<>();
        fields.add("\"serviceName\":" + (random.oneIn(6) ? value(random, 0) : quote(Names.service(random))));
        fields.add("\"ip\":" + (random.oneIn(6) ? value(random, 0) : quote(host(random))));
        fields.add("\"port\":" + (random.oneIn(4) ? number(random) : "8080"));
        if (random.oneIn(2)) {
            fields.add("\"instanceId\":" + (random.oneIn(6) ? value(random, 0) : quote(Names.id(random))));
        }
        if (random.oneIn(2)) {
            fields.add("\"metadata\":" + (random.oneIn(6) ? value(random, 0) : metadata(random)));
        }
        for (String field : new String[] {"status", "generation", "timestamp", "secure", "unknown", "metadata", ""}) {
            if (random.oneIn(6)) {
                fields.add(quote(field) + ":" + (random.oneIn(2) ? value(random, 0) : plausibleValue(random)));
            }
        }
        return "{" + String.join(",", fields) + "}";
    }

    private static String heartbeat(SeededRandom random) {
        return "{\"status\":" + plausibleValue(random) + ",\"generation\":" + number(random) + "}";
    }

    private static String metadata(SeededRandom random) {
        List<String> entries = new ArrayList<>();
        for (int i = random.pick(0, 1, 3, 64, 65, 500); i > 0; i--) {
            String key = random.oneIn(5) ? string(random) : quote(random.pick("weight", "version", "zone", "k" + i));
            entries.add(key + ":" + (random.oneIn(5) ? value(random, 0) : plausibleValue(random)));
        }
        return "{" + String.join(",", entries) + "}";
    }

    /** Returns a plausible value for a field of the registry API. */
    private static String plausibleValue(SeededRandom random) {
        return random.pick(
                "\"UP\"", "\"DOWN\"", "1", "true", "false", "\"1.10\"", "1.10", "0", "\"100\"", "null", "\"\"");
    }

    private static String value(SeededRandom random, int depth) {
        return switch (random.nextInt(depth > 3 ? 4 : 7)) {
            case 0 -> random.pick("null", "true", "false", "NaN", "Infinity", "undefined", "", "TRUE", "nul");
            case 1 -> number(random);
            case 2, 3 -> string(random);
            case 4 -> "[" + value(random, depth + 1) + "," + value(random, depth + 1) + "]";
            case 5 -> "{" + string(random) + ":" + value(random, depth + 1) + "}";
            default -> nested(random);
        };
    }

    private static String nested(SeededRandom random) {
        int levels = random.pick(10, 14, 15, 16, 17, 1_000, 20_000);
        return random.oneIn(2)
                ? "[".repeat(levels) + "]".repeat(random.oneIn(3) ? levels / 2 : levels)
                : "{\"a\":".repeat(levels) + "1" + "}".repeat(random.oneIn(3) ? levels / 2 : levels);
    }

    private static String number(SeededRandom random) {
        return switch (random.nextInt(5)) {
            case 0 -> random.pick("0", "-0", "1", "-1", "65535", "65536", "80.5", "2147483648", "9223372036854775808");
            case 1 -> random.pick("1e400", "1E5", "1e-400", "1e999999999", "-1e99999999999", "1.10", "0.1000", "8e1");
            case 2 -> random.pick("01", "+1", ".5", "1.", "1e", "1e+", "0x10", "1_000", "--1", "1,5", "٣");
            case 3 -> "9".repeat(random.pick(18, 19, 20, 63, 64, 65, 1_000, 60_000));
            default -> "0." + "0".repeat(random.pick(10, 61, 62, 63, 1_000)) + "1";
        };
    }

    private static String string(SeededRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> quote("x".repeat(random.pick(0, 128, 129, 1_024, 1_025, 60_000)));
            case 1 ->
                random.pick(
                        "\"\\u0000\"",
                        "\"\\ud800\"",
                        "\"\\udc00\\ud800\"",
                        "\"\\ud83d\\ude00\"",
                        "\"\\u00\"",
                        "\"\\x\"");
            case 2 ->
                random.pick(
                        "\"\\r\\n\\r\\nHTTP/1.1 200 OK\\r\\n\"",
                        "\"\\u2028\"",
                        "\"\\u007f\"",
                        "\"\\u0085\"",
                        "\"\\/\"");
            case 3 -> "\"" + random.latin(30) + "\"";
            case 4 -> random.pick("\"", "'a'", "a", "\"a", "\"\\", "\"\t\"", "\"\n\"", "`a`");
            case 5 -> quote("😀".repeat(random.pick(1, 64, 512, 513)));
            default -> quote(random.printable(40).replace("\\", "\\\\").replace("\"", "\\\""));
        };
    }

    private static String host(SeededRandom random) {
        return random.oneIn(2)
                ? "10.0." + random.nextInt(256) + "." + random.nextInt(256)
                : random.pick(
                        "localhost",
                        "::1",
                        "::",
                        "0.0.0.0",
                        "169.254.169.254",
                        "0x7f.1",
                        "2130706433",
                        "127.1",
                        "224.0.0.1",
                        ":::",
                        "..",
                        "::ffff:169.254.169.254",
                        "fe80::1%eth0",
                        "[::1]",
                        "a b",
                        "user@host",
                        "host:80",
                        "xn--",
                        "-a",
                        "a-",
                        "ⓁⓄⒸⒶⓁ",
                        "1.2.3.4.",
                        "255.255.255.255",
                        "64:ff9b::1",
                        "2002:7f00:1::",
                        "a".repeat(254),
                        "1e100.net");
    }

    private static String corrupt(SeededRandom random, String text) {
        return switch (random.nextInt(12)) {
            case 0 -> "";
            case 1 -> text.substring(0, random.nextInt(text.length() + 1));
            case 2 -> text + random.pick("}", "]", ",", text, "x", "\u0000", "//", "/* */", "\n\n", " ".repeat(70_000));
            case 3 -> random.pick("\ufeff", " ", "\n", "[", "\u0000", " ".repeat(64_000), ")]}',\n") + text;
            case 4 -> text.replace('"', '\'');
            case 5 -> text.replace(":", random.pick("=", "::", " : ", "", ":\u00a0"));
            case 6 -> text.replace(",", random.pick(",,", ";", "", " , ", ",/**/"));
            case 7 -> value(random, 0);
            case 8 -> "{" + "\"k\":1,".repeat(random.pick(2, 1_000, 10_000)) + text.substring(1);
            case 9 -> manyKeys(random) + text.substring(1);
            case 10 -> random.printable(3_000);
            default ->
                text.replaceFirst("\\d", number(random))
                        .replaceFirst(
                                "true|false|null",
                                string(random).replace("$", "").replace("\\", ""));
        };
    }

    private static String manyKeys(SeededRandom random) {
        StringBuilder text = new StringBuilder("{");
        for (int i = random.pick(10, 1_000, 6_000); i > 0; i--) {
            text.append("\"").append(i).append("\":0,");
        }
        return text.toString();
    }

    private static String quote(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\r\n\t\u0000]", "\\\\u0000") + "\"";
    }
}
