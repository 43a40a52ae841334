package io.rollcall.mock.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A request with some malformed parts. Immutable. */
final class HostileRequest {
    private final byte[] bytes;

    private HostileRequest(byte[] bytes) {
        this.bytes = bytes;
    }

    byte[] bytes() {
        return bytes;
    }

    static HostileRequest of(Chance chance) {
        byte[] bytes = assembled(chance);
        return new HostileRequest(chance.oneIn(8) ? flipped(chance, bytes) : bytes);
    }

    private static byte[] assembled(Chance chance) {
        OtherProtocols.Request other = chance.oneIn(3) ? OtherProtocols.any(chance) : null;
        String target = other != null ? other.target() : target(chance);
        String usual = other != null ? other.method() : methodFor(chance, target);
        String method = chance.oneIn(12) ? Heads.method(chance) : usual;
        boolean hasBody = method.equals("POST") || method.equals("PUT") || chance.oneIn(6);
        byte[] body = !hasBody
                ? new byte[0]
                : other != null && !chance.oneIn(10)
                        ? other.body().getBytes(StandardCharsets.UTF_8)
                        : Bodies.any(chance);
        boolean chunked = hasBody && chance.oneIn(3);

        List<String> lines = new ArrayList<>();
        String space = chance.oneIn(40) ? chance.of("  ", "\t", "", "\u000b") : " ";
        lines.add(method + space + target + space + (chance.oneIn(25) ? Heads.version(chance) : "HTTP/1.1"));
        lines.addAll(chance.oneIn(14) ? Heads.hosts(chance) : List.of("Host: localhost"));
        if (hasBody && !chance.oneIn(20)) {
            lines.add("Content-Type: " + (other == null ? "application/json" : other.type()));
        }
        if (chance.oneIn(12)) {
            lines.addAll(Heads.framing(chance, body.length));
        } else if (hasBody) {
            lines.add(chunked ? "Transfer-Encoding: chunked" : "Content-Length: " + body.length);
        }
        while (chance.oneIn(5)) {
            lines.addAll(1 + chance.below(lines.size()), Heads.extra(chance));
        }
        String end = chance.oneIn(30) ? Heads.endOfLine(chance) : "\r\n";
        Output out = new Output().add(String.join(end, lines)).add(end).add(end);
        return out.add(chunked ? chance.oneIn(3) ? Chunks.broken(chance, body) : Chunks.legal(chance, body) : body)
                .bytes();
    }

    private static String target(Chance chance) {
        return chance.oneIn(6) ? Targets.strange(chance) : Targets.known(chance);
    }

    private static String methodFor(Chance chance, String target) {
        if (target.contains("/register")) {
            return "POST";
        }
        if (target.contains("/heartbeat")) {
            return "PUT";
        }
        return target.contains("/instances/") ? "DELETE" : chance.of("GET", "GET", "GET", "GET", "HEAD", "POST");
    }

    private static byte[] flipped(Chance chance, byte[] bytes) {
        byte[] copy = bytes.clone();
        for (int i = 1 + chance.skewed(20); i > 0; i--) {
            copy[chance.below(copy.length)] = (byte) chance.below(256);
        }
        int from = chance.below(copy.length);
        int length = chance.skewed(copy.length - from);
        Output out = new Output();
        return switch (chance.below(4)) {
            case 0 -> out.add(copy, 0, from).bytes();
            case 1 ->
                out.add(copy, 0, from)
                        .add(copy, from + length, copy.length - from - length)
                        .bytes();
            case 2 ->
                out.add(copy, 0, from)
                        .add(copy, from, length)
                        .add(copy, from, copy.length - from)
                        .bytes();
            default -> copy;
        };
    }
}
