package io.rollcall.mock.fuzz;

import java.util.List;

/** Generates malformed request lines and headers. */
final class Heads {
    private Heads() {}

    static String method(SeededRandom random) {
        return switch (random.nextInt(6)) {
            case 0, 1 ->
                random.pick(
                        "GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS", "TRACE", "CONNECT", "PATCH", "PRI", "QUERY");
            case 2 ->
                random.pick(
                        "get", "Get", "GET\t", " GET", "G E T", "", "G\u0000ET", "GET:", "\"GET\"", "PÖST", "\u00ff");
            case 3 -> "X".repeat(random.pick(20, 1_000, 300_000));
            case 4 -> random.latin(12);
            default ->
                random.pick(
                        "\r\n\r\nGET",
                        "\nGET",
                        "\r\n".repeat(1_000) + "GET",
                        "\u0016\u0003\u0001\u0002\u0000\u0001",
                        "*1\r\n$4\r\n");
        };
    }

    static String version(SeededRandom random) {
        return random.pick(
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
                "H".repeat(random.pick(100, 100_000)));
    }

    static String endOfLine(SeededRandom random) {
        return random.pick("\n", "\r", "\r\r\n", "\n\r", " \r\n", "\u0000\r\n", "\u0085", "");
    }

    /** Returns zero or more {@code Host} headers. */
    static List<String> hosts(SeededRandom random) {
        String host = random.pick(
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
                random.latin(20));
        return switch (random.nextInt(4)) {
            case 0 -> List.of();
            case 1 -> List.of("Host: localhost", "Host: " + host);
            case 2 -> List.of("Host: " + host, "Host: localhost");
            default -> List.of("Host: " + host);
        };
    }

    /** Returns wrong or duplicate headers for the body length. */
    static List<String> framing(SeededRandom random, int length) {
        String correctLength = "Content-Length: " + length;
        String wrongLength = "Content-Length: " + contentLength(random, length);
        String encoding = random.pick(
                        "Transfer-Encoding: ",
                        "transfer-encoding:",
                        "Transfer-Encoding : ",
                        "Transfer-Encoding:\t",
                        "Transfer-Encoding:\r\n ")
                + random.pick(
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
        return switch (random.nextInt(8)) {
            case 0 -> List.of(correctLength, encoding);
            case 1 -> List.of(encoding, correctLength);
            case 2 -> List.of(correctLength, correctLength);
            case 3 -> List.of(correctLength, wrongLength);
            case 4 -> List.of(wrongLength, correctLength);
            case 5 -> List.of(encoding, "Transfer-Encoding: chunked");
            case 6 -> List.of(encoding);
            default -> List.of(wrongLength);
        };
    }

    private static String contentLength(SeededRandom random, int length) {
        return random.pick(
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
    static List<String> extra(SeededRandom random) {
        return switch (random.nextInt(16)) {
            case 0 -> List.of("X-Folded: a", " b", "\tc");
            case 1 ->
                List.of(random.pick(
                        " X-Leading: a",
                        "X-Space : a",
                        ": empty name",
                        "no colon",
                        "X:",
                        ":",
                        "X\u0000Y: a",
                        "Ä: ö",
                        "X: a\rY: b"));
            case 2 -> List.of("X-Long: " + "y".repeat(random.pick(1_000, 16_000, 100_000, 260_000, 400_000)));
            case 3 ->
                List.of("X-Many: y\r\n"
                        .repeat(random.pick(100, 198, 200, 201, 5_000))
                        .stripTrailing());
            case 4 ->
                List.of("Connection: "
                        + random.pick(
                                "close", "keep-alive", "Upgrade", "close, keep-alive", "x".repeat(3_000), "", "Host"));
            case 5 ->
                List.of(
                        "Connection: Upgrade, HTTP2-Settings",
                        "Upgrade: " + random.pick("h2c", "websocket", "TLS/1.0", ""),
                        "HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA");
            case 6 ->
                List.of("Expect: " + random.pick("100-continue", "100-Continue", "100-continue, x", "nonsense", ""));
            case 7 ->
                List.of("If-None-Match: "
                        + random.pick(
                                "*",
                                "\"\"",
                                "\"",
                                "W/\"1\"",
                                "1",
                                "\"1\", \"2\"",
                                random.printable(50),
                                "\"x\",".repeat(5_000)));
            case 8 ->
                List.of("Last-Event-ID: "
                        + random.pick("0", "-1", "9223372036854775807", "x", "", "1 2", "1e3", random.latin(20)));
            case 9 -> List.of("X-Rollcall-Incarnation: " + random.latin(60));
            case 10 ->
                List.of(
                        "Cookie: " + random.pick("a=b", "a=b; c", ";;;", "=", "$Version=1", "a=\"", random.latin(60)),
                        "Cookie: " + "a=b; ".repeat(random.pick(1, 500)));
            case 11 -> List.of("Content-Encoding: " + random.pick("gzip", "identity", "br", "x", ""));
            case 12 ->
                List.of("Content-Type: "
                        + random.pick(
                                "text/plain",
                                "application/json; charset=utf-16",
                                "",
                                ";",
                                "application/json;;",
                                "APPLICATION/JSON",
                                random.latin(30)));
            case 13 ->
                List.of(
                        "Accept: " + random.pick("*/*", "", "text/event-stream", random.latin(30)),
                        "Range: bytes=" + random.pick("0-0", "-1", "9-1", "0-,0-,0-"));
            case 14 ->
                List.of(
                        "Trailer: Content-Length",
                        "TE: trailers, deflate;q=0.5",
                        "Max-Forwards: 0",
                        "X-HTTP-Method-Override: DELETE");
            default -> List.of(random.latin(80).replace("\r\n\r\n", ""));
        };
    }
}
