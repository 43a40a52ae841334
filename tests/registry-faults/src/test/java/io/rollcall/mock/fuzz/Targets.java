package io.rollcall.mock.fuzz;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Generates request targets, which consist of a path and a query. */
final class Targets {
    private Targets() {}

    /** Returns a correctly encoded path of an existing endpoint, possibly with unusual names. */
    static String known(Chance chance) {
        String service = encoded(Names.service(chance));
        return switch (chance.below(12)) {
            case 0 -> "/services";
            case 1 -> "/services/leases?service=" + service;
            case 2 -> "/services/" + service + "/instances";
            case 3 -> "/services/" + service + "/instances?" + filter(chance);
            case 4 -> "/services/" + service + "/instances/" + encoded(Names.id(chance));
            case 5 -> "/services/" + service + "/instances/" + encoded(Names.id(chance)) + "/heartbeat";
            case 6 -> "/services/events?service=" + service;
            case 7, 8, 9 -> "/services/register";
            case 10 -> chance.of("/healthz", "/readyz", "/metrics", "/openapi.yaml", "/");
            default ->
                "/services/" + service + "/instances/" + encoded(Names.id(chance)) + "?generation=" + number(chance);
        };
    }

    /** Returns a malformed path. */
    static String strange(Chance chance) {
        String known = known(chance);
        return switch (chance.below(18)) {
            case 0 -> "";
            case 1 -> "*";
            case 2 -> known.substring(1);
            case 3 ->
                chance.of("http://localhost", "https://localhost", "ftp://x", "http://", "http://evil.example") + known;
            case 4 -> chance.of("localhost:80", "//", "///", "//evil.example") + known;
            case 5 ->
                known + chance.of("/", "//", "/.", "/..", "/../..", "/%2e%2e", ";a=b", "#fragment", "%", "%0", "%zz");
            case 6 -> known.replace("/", chance.of("//", "/./", "/x/../", "\\", "%2f", "%5c", "%c0%af", "%252f"));
            case 7 -> known + "?" + "a=b&".repeat(chance.of(10, 1_000, 2_047, 2_048, 2_049, 20_000));
            case 8 ->
                known + "?" + chance.of("&", "=", "&&&", "a", "=b", "a=b=c", "%", "%00=%00", "a=%", "?", "??", "a=%ff");
            case 9 -> "/" + "a".repeat(chance.of(8_000, 60_000, 260_000, 300_000));
            case 10 ->
                "/services/events?" + "service=a".repeat(1) + "&service=b".repeat(chance.of(1, 1_023, 1_024, 3_000));
            case 11 -> known + chance.latin(40);
            case 12 -> "/" + chance.printable(100);
            case 13 ->
                "/services/" + chance.of("%00", "%0d%0a", "%c0%80", "%ed%a0%80", "%ff", "%u0041", "%2e") + "/instances";
            case 14 -> known + "?" + filter(chance) + "&" + filter(chance) + "&status=" + chance.printable(10);
            case 15 -> known + " " + chance.printable(20);
            case 16 -> known + "?service=" + chance.latin(30) + "&generation=" + number(chance);
            default -> "/services" + "/a".repeat(chance.of(5, 500, 50_000));
        };
    }

    private static String filter(Chance chance) {
        return chance.of(
                        "status=UP",
                        "status=up",
                        "status=",
                        "version=1.0.0",
                        "a=b",
                        "=",
                        "status",
                        "zone=%F0%9F%98%80",
                        "a")
                + (chance.oneIn(3) ? "&" + encoded(chance.latin(10)) + "=" + encoded(chance.latin(10)) : "");
    }

    private static String number(Chance chance) {
        return chance.of(
                "0", "1", "-1", "9223372036854775807", "9223372036854775808", "1e3", "0x1", "%2b1", "", "NaN", "1.0");
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
