package io.rollcall.mock.fuzz;

import java.util.List;

/** Generates malformed request lines and headers. */
final class Heads {
    private Heads() {}

    static String method(Chance chance) {
        return switch (chance.below(6)) {
            case 0, 1 ->
                chance.of(
                        "GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS", "TRACE", "CONNECT", "PATCH", "PRI", "QUERY");
            case 2 ->
                chance.of("get", "Get", "GET\t", " GET", "G E T", "", "G\u0000ET", "GET:", "\"GET\"", "PÖST", "\u00ff");
            case 3 -> "X".repeat(chance.of(20, 1_000, 300_000));
            case 4 -> chance.latin(12);
            default ->
                chance.of(
                        "\r\n\r\nGET",
                        "\nGET",
                        "\r\n".repeat(1_000) + "GET",
                        "\u0016\u0003\u0001\u0002\u0000\u0001",
                        "*1\r\n$4\r\n");
        };
    }

    static String version(Chance chance) {
        return chance.of(
                "HTTP/1.0",
                "HTTP/0.9",
                "HTTP/2.0",
                "HTTP/2",
                "HTTP/3",
                "HTTP/1.2",
                "HTTP/1.11",
                "HTTP/01.1",
                "http/1.1",
                "HTTP/1,1",
                "HTTP/1.1 ",
                " HTTP/1.1",
                "HTTP/1.1\u0000",
                "HTTPS/1.1",
                "HTTP",
                "HTTP/",
                "",
                "ICAP/1.0",
                "HTTP/999999999.1",
                "H".repeat(chance.of(100, 100_000)));
    }

    static String endOfLine(Chance chance) {
        return chance.of("\n", "\r", "\r\r\n", "\n\r", " \r\n", "\u0000\r\n", "\u0085", "");
    }

    /** Returns zero or more {@code Host} headers. */
    static List<String> hosts(Chance chance) {
        String host = chance.of(
                "",
                " ",
                "evil.example",
                "localhost:80",
                "localhost:99999999",
                "localhost:",
                "LOCALHOST",
                "localhost.",
                "127.0.0.1",
                "127.0.0.1.evil.example",
                "[::1]",
                "[::1]:80",
                "[::1",
                "[::1%25eth0]",
                "[fe80::1%eth0]",
                "::1",
                "localhost, evil.example",
                "user@localhost",
                "localhost@evil.example",
                "localhost/evil",
                "localhost#x",
                "a".repeat(300),
                "h".repeat(100_000),
                "ⓛocalhost",
                "2130706433",
                "0",
                "*",
                "localhost\u0000.evil.example",
                "evil.example\tlocalhost",
                chance.latin(20));
        return switch (chance.below(4)) {
            case 0 -> List.of();
            case 1 -> List.of("Host: localhost", "Host: " + host);
            case 2 -> List.of("Host: " + host, "Host: localhost");
            default -> List.of("Host: " + host);
        };
    }

    /** Returns wrong or duplicate headers for the body length. */
    static List<String> framing(Chance chance, int length) {
        String right = "Content-Length: " + length;
        String wrong = "Content-Length: " + contentLength(chance, length);
        String encoding = chance.of(
                        "Transfer-Encoding: ",
                        "transfer-encoding:",
                        "Transfer-Encoding : ",
                        "Transfer-Encoding:\t",
                        "Transfer-Encoding:\r\n ")
                + chance.of(
                        "chunked",
                        "Chunked",
                        "identity",
                        "gzip, chunked",
                        "chunked, identity",
                        "chunked, chunked",
                        "xchunked",
                        "",
                        "\u000bchunked",
                        "chunked\u0000",
                        "\"chunked\"",
                        "chunked;q=1",
                        "gzip",
                        ",chunked",
                        "chunked,",
                        "c hunked");
        return switch (chance.below(8)) {
            case 0 -> List.of(right, encoding);
            case 1 -> List.of(encoding, right);
            case 2 -> List.of(right, right);
            case 3 -> List.of(right, wrong);
            case 4 -> List.of(wrong, right);
            case 5 -> List.of(encoding, "Transfer-Encoding: chunked");
            case 6 -> List.of(encoding);
            default -> List.of(wrong);
        };
    }

    private static String contentLength(Chance chance, int length) {
        return chance.of(
                "+" + length,
                "-" + length,
                "0x" + Integer.toHexString(length),
                length + ", " + length,
                length + " " + length,
                "00" + length,
                "9223372036854775807",
                "9223372036854775808",
                "99999999999999999999",
                "",
                " ",
                length + ".0",
                "1e3",
                length + "\u0000",
                "" + (length + 1),
                "" + (length + 1_000),
                "" + Math.max(0, length - 1),
                "" + length / 2,
                "0",
                "-0",
                "٣",
                length + ";");
    }

    /** Returns additional random header lines. */
    static List<String> extra(Chance chance) {
        return switch (chance.below(16)) {
            case 0 -> List.of("X-Folded: a", " b", "\tc");
            case 1 ->
                List.of(chance.of(
                        " X-Leading: a",
                        "X-Space : a",
                        ": empty name",
                        "no colon",
                        "X:",
                        ":",
                        "X\u0000Y: a",
                        "Ä: ö",
                        "X: a\rY: b"));
            case 2 -> List.of("X-Long: " + "y".repeat(chance.of(1_000, 16_000, 100_000, 260_000, 400_000)));
            case 3 ->
                List.of("X-Many: y\r\n"
                        .repeat(chance.of(100, 198, 200, 201, 5_000))
                        .stripTrailing());
            case 4 ->
                List.of("Connection: "
                        + chance.of(
                                "close", "keep-alive", "Upgrade", "close, keep-alive", "x".repeat(3_000), "", "Host"));
            case 5 ->
                List.of(
                        "Connection: Upgrade, HTTP2-Settings",
                        "Upgrade: " + chance.of("h2c", "websocket", "TLS/1.0", ""),
                        "HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA");
            case 6 ->
                List.of("Expect: " + chance.of("100-continue", "100-Continue", "100-continue, x", "nonsense", ""));
            case 7 ->
                List.of("If-None-Match: "
                        + chance.of(
                                "*",
                                "\"\"",
                                "\"",
                                "W/\"1\"",
                                "1",
                                "\"1\", \"2\"",
                                chance.printable(50),
                                "\"x\",".repeat(5_000)));
            case 8 ->
                List.of("Last-Event-ID: "
                        + chance.of("0", "-1", "9223372036854775807", "x", "", "1 2", "1e3", chance.latin(20)));
            case 9 -> List.of("X-Rollcall-Incarnation: " + chance.latin(60));
            case 10 ->
                List.of(
                        "Cookie: " + chance.of("a=b", "a=b; c", ";;;", "=", "$Version=1", "a=\"", chance.latin(60)),
                        "Cookie: " + "a=b; ".repeat(chance.of(1, 500)));
            case 11 -> List.of("Content-Encoding: " + chance.of("gzip", "identity", "br", "x", ""));
            case 12 ->
                List.of("Content-Type: "
                        + chance.of(
                                "text/plain",
                                "application/json; charset=utf-16",
                                "",
                                ";",
                                "application/json;;",
                                "APPLICATION/JSON",
                                chance.latin(30)));
            case 13 ->
                List.of(
                        "Accept: " + chance.of("*/*", "", "text/event-stream", chance.latin(30)),
                        "Range: bytes=" + chance.of("0-0", "-1", "9-1", "0-,0-,0-"));
            case 14 ->
                List.of(
                        "Trailer: Content-Length",
                        "TE: trailers, deflate;q=0.5",
                        "Max-Forwards: 0",
                        "X-HTTP-Method-Override: DELETE");
            default -> List.of(chance.latin(80).replace("\r\n\r\n", ""));
        };
    }
}
