package io.rollcall.mock.fuzz;

/** Generates valid and malformed chunked bodies. */
final class Chunks {
    private Chunks() {}

    static byte[] valid(SeededRandom random, byte[] body) {
        Output out = new Output();
        int offset = 0;
        while (offset < body.length) {
            int length = Math.min(body.length - offset, 1 + random.nextSkewedInt(body.length));
            out.add(size(random, length) + "\r\n").add(body, offset, length).add("\r\n");
            offset += length;
        }
        return out.add("0\r\n" + trailers(random) + "\r\n").bytes();
    }

    static byte[] malformed(SeededRandom random, byte[] body) {
        String end = random.pick(
                "0\r\n\r\n", "", "0", "0\r", "0\r\n", "0\r\n\r", "00000\r\n\r\n", "0;a=b\r\n\r\n", "\r\n0\r\n\r\n");
        Output out = new Output();
        if (random.oneIn(4)) {
            out.add(valid(random, body)).add(random.pick("x", "0\r\n\r\n", "\r\n", "GET / HTTP/1.1\r\n"));
            return out.bytes();
        }
        return out.add(head(random, body.length))
                .add(body)
                .add(terminator(random))
                .add(end)
                .bytes();
    }

    private static String head(SeededRandom random, int length) {
        String correctSize = Integer.toHexString(length);
        return switch (random.nextInt(9)) {
            case 0 ->
                random.pick("", "z", "-1", "+5", "0x5", " 5", "5 5", "5g", "\u0000", ";", "\"5\"", "5,5", "٣") + "\r\n";
            case 1 ->
                random.pick("ffffffffffffffff", "fffffffffffffffff", "7fffffffffffffff", "80000000", "100001") + "\r\n";
            case 2 -> Integer.toHexString(random.nextInt(2 * length + 2)) + "\r\n";
            case 3 -> correctSize + random.pick("\n", "\r", "\r\r\n", "\n\r", "", " \r\n", "\t\r\n");
            case 4 ->
                correctSize + ";" + "x".repeat(random.pick(10, 1_000, 20_000, 300_000)) + random.pick("\r\n", "\n", "");
            case 5 ->
                random.oneIn(20)
                        ? correctSize + ";" + "x".repeat(2_000_000) + "\r\n"
                        : correctSize + ";" + random.latin(50) + "\r\n";
            case 6 -> "0".repeat(random.pick(3, 15, 100, 70_000)) + correctSize + "\r\n";
            case 7 -> random.latin(20) + "\r\n";
            default -> correctSize + "\r\n";
        };
    }

    private static String terminator(SeededRandom random) {
        return random.pick("\r\n", "", "\n", "\r", "xx\r\n", "\r\n\r\n", "xxxxxxxxxxxxxxxxx", "\r\n\r\n0\r\n");
    }

    private static String size(SeededRandom random, int length) {
        String hex = Integer.toHexString(length);
        return switch (random.nextInt(8)) {
            case 0 -> hex.toUpperCase(java.util.Locale.ROOT);
            case 1 -> "000" + hex;
            case 2 -> hex + ";name=value";
            case 3 -> hex + ";name=\"a;b\"";
            default -> hex;
        };
    }

    private static String trailers(SeededRandom random) {
        if (!random.oneIn(4)) {
            return "";
        }
        return switch (random.nextInt(6)) {
            case 0 -> "X-Checksum: 1\r\n";
            case 1 -> "Content-Length: 5\r\nTransfer-Encoding: chunked\r\nHost: evil.example\r\n";
            case 2 -> "no colon\r\n";
            case 3 -> "X: " + "y".repeat(random.pick(100, 10_000, 100_000)) + "\r\n";
            case 4 -> "X: y\r\n".repeat(random.pick(10, 300, 20_000));
            default -> random.latin(60) + "\r\n";
        };
    }
}
