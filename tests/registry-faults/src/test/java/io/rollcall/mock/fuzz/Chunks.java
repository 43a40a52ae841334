package io.rollcall.mock.fuzz;

/** Generates valid and malformed chunked bodies. */
final class Chunks {
    private Chunks() {}

    static byte[] legal(Chance chance, byte[] body) {
        Output out = new Output();
        int at = 0;
        while (at < body.length) {
            int length = Math.min(body.length - at, 1 + chance.skewed(body.length));
            out.add(size(chance, length) + "\r\n").add(body, at, length).add("\r\n");
            at += length;
        }
        return out.add("0\r\n" + trailers(chance) + "\r\n").bytes();
    }

    static byte[] broken(Chance chance, byte[] body) {
        String end = chance.of(
                "0\r\n\r\n", "", "0", "0\r", "0\r\n", "0\r\n\r", "00000\r\n\r\n", "0;a=b\r\n\r\n", "\r\n0\r\n\r\n");
        Output out = new Output();
        if (chance.oneIn(4)) {
            out.add(legal(chance, body)).add(chance.of("x", "0\r\n\r\n", "\r\n", "GET / HTTP/1.1\r\n"));
            return out.bytes();
        }
        return out.add(head(chance, body.length))
                .add(body)
                .add(after(chance))
                .add(end)
                .bytes();
    }

    private static String head(Chance chance, int length) {
        String right = Integer.toHexString(length);
        return switch (chance.below(9)) {
            case 0 ->
                chance.of("", "z", "-1", "+5", "0x5", " 5", "5 5", "5g", "\u0000", ";", "\"5\"", "5,5", "٣") + "\r\n";
            case 1 ->
                chance.of("ffffffffffffffff", "fffffffffffffffff", "7fffffffffffffff", "80000000", "100001") + "\r\n";
            case 2 -> Integer.toHexString(chance.below(2 * length + 2)) + "\r\n";
            case 3 -> right + chance.of("\n", "\r", "\r\r\n", "\n\r", "", " \r\n", "\t\r\n");
            case 4 -> right + ";" + "x".repeat(chance.of(10, 1_000, 20_000, 300_000)) + chance.of("\r\n", "\n", "");
            case 5 ->
                chance.oneIn(20)
                        ? right + ";" + "x".repeat(2_000_000) + "\r\n"
                        : right + ";" + chance.latin(50) + "\r\n";
            case 6 -> "0".repeat(chance.of(3, 15, 100, 70_000)) + right + "\r\n";
            case 7 -> chance.latin(20) + "\r\n";
            default -> right + "\r\n";
        };
    }

    private static String after(Chance chance) {
        return chance.of("\r\n", "", "\n", "\r", "xx\r\n", "\r\n\r\n", "xxxxxxxxxxxxxxxxx", "\r\n\r\n0\r\n");
    }

    private static String size(Chance chance, int length) {
        String hex = Integer.toHexString(length);
        return switch (chance.below(8)) {
            case 0 -> hex.toUpperCase(java.util.Locale.ROOT);
            case 1 -> "000" + hex;
            case 2 -> hex + ";name=value";
            case 3 -> hex + ";name=\"a;b\"";
            default -> hex;
        };
    }

    private static String trailers(Chance chance) {
        if (!chance.oneIn(4)) {
            return "";
        }
        return switch (chance.below(6)) {
            case 0 -> "X-Checksum: 1\r\n";
            case 1 -> "Content-Length: 5\r\nTransfer-Encoding: chunked\r\nHost: evil.example\r\n";
            case 2 -> "no colon\r\n";
            case 3 -> "X: " + "y".repeat(chance.of(100, 10_000, 100_000)) + "\r\n";
            case 4 -> "X: y\r\n".repeat(chance.of(10, 300, 20_000));
            default -> chance.latin(60) + "\r\n";
        };
    }
}
