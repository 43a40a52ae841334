package io.rollcall.mock.fuzz;

/** Generates valid and invalid service and instance names. Never uses the names of {@code HonestClient}. */
final class Names {
    private static final int SERVICES = 4;
    private static final int INSTANCES = 6;

    private Names() {}

    static String legalService(Chance chance) {
        return "fuzz-" + chance.below(SERVICES);
    }

    static String legalId(Chance chance) {
        return "i-" + chance.below(INSTANCES);
    }

    static String service(Chance chance) {
        return chance.oneIn(4) ? strange(chance) : legalService(chance);
    }

    static String id(Chance chance) {
        return chance.oneIn(4) ? strange(chance) : legalId(chance);
    }

    private static String strange(Chance chance) {
        return switch (chance.below(8)) {
            case 0 -> "";
            case 1 -> chance.of(".", "..", "...", "-", "_", "register", "events", "leases", "instances", "null");
            case 2 -> "x".repeat(chance.of(127, 128, 129, 1_000, 20_000));
            case 3 -> chance.of("a b", "a/b", "a%2Fb", "a\\b", "a;b=c", "a?b", "a#b", "a\tb", "a\u0000b", "<a>", "'a'");
            case 4 -> chance.of("ä", "日本", "😀", "\ud800", "a\u202eb", "\ufeffa", "a\u0301", "İ", "ß");
            case 5 -> chance.of("${jndi:x}", "{{7*7}}", "a\r\nX: y", "__proto__", "a\n\nid: 9\ndata: {}\n\n");
            case 6 -> chance.printable(200);
            default -> chance.latin(50);
        };
    }
}
