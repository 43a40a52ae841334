package io.rollcall.mock.fuzz;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Generates request targets, which consist of a path and a query. */
final class Targets {
    private Targets() {}

    /** Returns a correctly encoded path of an existing endpoint, possibly with unusual names. */
    static String existingPath(SeededRandom random) {
        String service = encode(Names.service(random));
        return switch (random.nextInt(12)) {
            case 0 -> "/services";
            case 1 -> "/services/leases?service=" + service;
            case 2 -> "/services/" + service + "/instances";
            case 3 -> "/services/" + service + "/instances?" + filter(random);
            case 4 -> "/services/" + service + "/instances/" + encode(Names.id(random));
            case 5 -> "/services/" + service + "/instances/" + encode(Names.id(random)) + "/heartbeat";
            case 6 -> "/services/events?service=" + service;
            case 7, 8, 9 -> "/services/register";
            case 10 -> random.pick("/healthz", "/readyz", "/metrics", "/openapi.yaml", "/");
            default ->
                "/services/" + service + "/instances/" + encode(Names.id(random)) + "?generation=" + number(random);
        };
    }

    /** Returns a malformed path. */
    static String malformedPath(SeededRandom random) {
        String path = existingPath(random);
        return switch (random.nextInt(18)) {
            case 0 -> "";
            case 1 -> "*";
            case 2 -> path.substring(1);
            case 3 ->
                random.pick("http://localhost", "https://localhost", "ftp://x", "http://", "http://evil.example")
                        + path;
            case 4 -> random.pick("localhost:80", "//", "///", "//evil.example") + path;
            case 5 ->
                path + random.pick("/", "//", "/.", "/..", "/../..", "/%2e%2e", ";a=b", "#fragment", "%", "%0", "%zz");
            case 6 -> path.replace("/", random.pick("//", "/./", "/x/../", "\\", "%2f", "%5c", "%c0%af", "%252f"));
            case 7 -> path + "?" + "a=b&".repeat(random.pick(10, 1_000, 2_047, 2_048, 2_049, 20_000));
            case 8 ->
                path + "?"
                        + random.pick("&", "=", "&&&", "a", "=b", "a=b=c", "%", "%00=%00", "a=%", "?", "??", "a=%ff");
            case 9 -> "/" + "a".repeat(random.pick(8_000, 60_000, 260_000, 300_000));
            case 10 ->
                "/services/events?" + "service=a".repeat(1) + "&service=b".repeat(random.pick(1, 1_023, 1_024, 3_000));
            case 11 -> path + random.latin(40);
            case 12 -> "/" + random.printable(100);
            case 13 ->
                "/services/" + random.pick("%00", "%0d%0a", "%c0%80", "%ed%a0%80", "%ff", "%u0041", "%2e")
                        + "/instances";
            case 14 -> path + "?" + filter(random) + "&" + filter(random) + "&status=" + random.printable(10);
            case 15 -> path + " " + random.printable(20);
            case 16 -> path + "?service=" + random.latin(30) + "&generation=" + number(random);
            default -> "/services" + "/a".repeat(random.pick(5, 500, 50_000));
        };
    }

    private static String filter(SeededRandom random) {
        return random.pick(
                        "status=UP",
                        "status=up",
                        "status=",
                        "version=1.0.0",
                        "a=b",
                        "=",
                        "status",
                        "zone=%F0%9F%98%80",
                        "a")
                + (random.oneIn(3) ? "&" + encode(random.latin(10)) + "=" + encode(random.latin(10)) : "");
    }

    private static String number(SeededRandom random) {
        return random.pick(
                "0", "1", "-1", "9223372036854775807", "9223372036854775808", "1e3", "0x1", "%2b1", "", "NaN", "1.0");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
