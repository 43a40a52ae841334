package io.rollcall.mock.fuzz;

import java.util.ArrayList;
import java.util.List;

/** Generates valid and invalid JSON bodies for registrations and heartbeats. */
final class JsonTexts {
    private JsonTexts() {}

    static String any(Chance chance) {
        if (chance.oneIn(3)) {
            return legal(chance);
        }
        String text = chance.oneIn(5) ? heartbeat(chance) : registration(chance);
        return chance.oneIn(3) ? spoilt(chance, text) : text;
    }

    private static String legal(Chance chance) {
        return "{\"serviceName\":\"" + Names.legalService(chance)
                + "\",\"ip\":\"10.0.0.1\",\"port\":80,\"instanceId\":\""
                + Names.legalId(chance) + "\",\"generation\":" + chance.below(3) + ",\"metadata\":{\"k\":\""
                + "x".repeat(chance.skewed(1_000)) + "\"}}";
    }

    private static String registration(Chance chance) {
        List<String> fields = new ArrayList<>();
        fields.add("\"serviceName\":" + (chance.oneIn(6) ? value(chance, 0) : quoted(Names.service(chance))));
        fields.add("\"ip\":" + (chance.oneIn(6) ? value(chance, 0) : quoted(host(chance))));
        fields.add("\"port\":" + (chance.oneIn(4) ? number(chance) : "8080"));
        if (chance.oneIn(2)) {
            fields.add("\"instanceId\":" + (chance.oneIn(6) ? value(chance, 0) : quoted(Names.id(chance))));
        }
        if (chance.oneIn(2)) {
            fields.add("\"metadata\":" + (chance.oneIn(6) ? value(chance, 0) : metadata(chance)));
        }
        for (String field : new String[] {"status", "generation", "timestamp", "secure", "unknown", "metadata", ""}) {
            if (chance.oneIn(6)) {
                fields.add(quoted(field) + ":" + (chance.oneIn(2) ? value(chance, 0) : likely(chance)));
            }
        }
        return "{" + String.join(",", fields) + "}";
    }

    private static String heartbeat(Chance chance) {
        return "{\"status\":" + likely(chance) + ",\"generation\":" + number(chance) + "}";
    }

    private static String metadata(Chance chance) {
        List<String> entries = new ArrayList<>();
        for (int i = chance.of(0, 1, 3, 64, 65, 500); i > 0; i--) {
            String key = chance.oneIn(5) ? string(chance) : quoted(chance.of("weight", "version", "zone", "k" + i));
            entries.add(key + ":" + (chance.oneIn(5) ? value(chance, 0) : likely(chance)));
        }
        return "{" + String.join(",", entries) + "}";
    }

    /** Returns a plausible value for a field of the registry API. */
    private static String likely(Chance chance) {
        return chance.of(
                "\"UP\"", "\"DOWN\"", "1", "true", "false", "\"1.10\"", "1.10", "0", "\"100\"", "null", "\"\"");
    }

    private static String value(Chance chance, int depth) {
        return switch (chance.below(depth > 3 ? 4 : 7)) {
            case 0 -> chance.of("null", "true", "false", "NaN", "Infinity", "undefined", "", "TRUE", "nul");
            case 1 -> number(chance);
            case 2, 3 -> string(chance);
            case 4 -> "[" + value(chance, depth + 1) + "," + value(chance, depth + 1) + "]";
            case 5 -> "{" + string(chance) + ":" + value(chance, depth + 1) + "}";
            default -> nested(chance);
        };
    }

    private static String nested(Chance chance) {
        int levels = chance.of(10, 14, 15, 16, 17, 1_000, 20_000);
        return chance.oneIn(2)
                ? "[".repeat(levels) + "]".repeat(chance.oneIn(3) ? levels / 2 : levels)
                : "{\"a\":".repeat(levels) + "1" + "}".repeat(chance.oneIn(3) ? levels / 2 : levels);
    }

    private static String number(Chance chance) {
        return switch (chance.below(5)) {
            case 0 -> chance.of("0", "-0", "1", "-1", "65535", "65536", "80.5", "2147483648", "9223372036854775808");
            case 1 -> chance.of("1e400", "1E5", "1e-400", "1e999999999", "-1e99999999999", "1.10", "0.1000", "8e1");
            case 2 -> chance.of("01", "+1", ".5", "1.", "1e", "1e+", "0x10", "1_000", "--1", "1,5", "٣");
            case 3 -> "9".repeat(chance.of(18, 19, 20, 63, 64, 65, 1_000, 60_000));
            default -> "0." + "0".repeat(chance.of(10, 61, 62, 63, 1_000)) + "1";
        };
    }

    private static String string(Chance chance) {
        return switch (chance.below(8)) {
            case 0 -> quoted("x".repeat(chance.of(0, 128, 129, 1_024, 1_025, 60_000)));
            case 1 ->
                chance.of(
                        "\"\\u0000\"",
                        "\"\\ud800\"",
                        "\"\\udc00\\ud800\"",
                        "\"\\ud83d\\ude00\"",
                        "\"\\u00\"",
                        "\"\\x\"");
            case 2 ->
                chance.of(
                        "\"\\r\\n\\r\\nHTTP/1.1 200 OK\\r\\n\"",
                        "\"\\u2028\"",
                        "\"\\u007f\"",
                        "\"\\u0085\"",
                        "\"\\/\"");
            case 3 -> "\"" + chance.latin(30) + "\"";
            case 4 -> chance.of("\"", "'a'", "a", "\"a", "\"\\", "\"\t\"", "\"\n\"", "`a`");
            case 5 -> quoted("😀".repeat(chance.of(1, 64, 512, 513)));
            default -> quoted(chance.printable(40).replace("\\", "\\\\").replace("\"", "\\\""));
        };
    }

    private static String host(Chance chance) {
        return chance.oneIn(2)
                ? "10.0." + chance.below(256) + "." + chance.below(256)
                : chance.of(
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

    private static String spoilt(Chance chance, String text) {
        return switch (chance.below(12)) {
            case 0 -> "";
            case 1 -> text.substring(0, chance.below(text.length() + 1));
            case 2 -> text + chance.of("}", "]", ",", text, "x", "\u0000", "//", "/* */", "\n\n", " ".repeat(70_000));
            case 3 -> chance.of("\ufeff", " ", "\n", "[", "\u0000", " ".repeat(64_000), ")]}',\n") + text;
            case 4 -> text.replace('"', '\'');
            case 5 -> text.replace(":", chance.of("=", "::", " : ", "", ":\u00a0"));
            case 6 -> text.replace(",", chance.of(",,", ";", "", " , ", ",/**/"));
            case 7 -> value(chance, 0);
            case 8 -> "{" + "\"k\":1,".repeat(chance.of(2, 1_000, 10_000)) + text.substring(1);
            case 9 -> manyKeys(chance) + text.substring(1);
            case 10 -> chance.printable(3_000);
            default ->
                text.replaceFirst("\\d", number(chance))
                        .replaceFirst(
                                "true|false|null",
                                string(chance).replace("$", "").replace("\\", ""));
        };
    }

    private static String manyKeys(Chance chance) {
        StringBuilder text = new StringBuilder("{");
        for (int i = chance.of(10, 1_000, 6_000); i > 0; i--) {
            text.append("\"").append(i).append("\":0,");
        }
        return text.toString();
    }

    private static String quoted(String text) {
        return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("[\r\n\t\u0000]", "\\\\u0000") + "\"";
    }
}
