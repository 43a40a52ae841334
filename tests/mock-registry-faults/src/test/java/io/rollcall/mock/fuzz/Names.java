package io.rollcall.mock.fuzz;

/** Generates valid and invalid service and instance names. Never uses the names of {@code HonestClient}. */
final class Names {
    private static final int SERVICES = 4;
    private static final int INSTANCES = 6;

    private Names() {}

    static String validService(SeededRandom random) {
        return "fuzz-" + random.nextInt(SERVICES);
    }

    static String validId(SeededRandom random) {
        return "i-" + random.nextInt(INSTANCES);
    }

    static String service(SeededRandom random) {
        return random.oneIn(4) ? unusualName(random) : validService(random);
    }

    static String id(SeededRandom random) {
        return random.oneIn(4) ? unusualName(random) : validId(random);
    }

    private static String unusualName(SeededRandom random) {
        return switch (random.nextInt(8)) {
            case 0 -> "";
            case 1 -> random.pick(".", "..", "...", "-", "_", "register", "events", "leases", "instances", "null");
            case 2 -> "x".repeat(random.pick(127, 128, 129, 1_000, 20_000));
            case 3 ->
                random.pick("a b", "a/b", "a%2Fb", "a\\b", "a;b=c", "a?b", "a#b", "a\tb", "a\u0000b", "<a>", "'a'");
            case 4 -> random.pick("ä", "日本", "😀", "\ud800", "a\u202eb", "\ufeffa", "a\u0301", "İ", "ß");
            case 5 -> random.pick("${jndi:x}", "{{7*7}}", "a\r\nX: y", "__proto__", "a\n\nid: 9\ndata: {}\n\n");
            case 6 -> random.printable(200);
            default -> random.latin(50);
        };
    }
}
