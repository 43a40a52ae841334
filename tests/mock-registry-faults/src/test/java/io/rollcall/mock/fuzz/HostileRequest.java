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

    static HostileRequest of(SeededRandom random) {
        byte[] bytes = assemble(random);
        return new HostileRequest(random.oneIn(8) ? mutate(random, bytes) : bytes);
    }

    private static byte[] assemble(SeededRandom random) {
        OtherProtocols.Request dialectRequest = random.oneIn(3) ? OtherProtocols.generate(random) : null;
        String target = dialectRequest != null ? dialectRequest.target() : target(random);
        String defaultMethod = dialectRequest != null ? dialectRequest.method() : methodFor(random, target);
        String method = random.oneIn(12) ? Heads.method(random) : defaultMethod;
        boolean hasBody = method.equals("POST") || method.equals("PUT") || random.oneIn(6);
        byte[] body = !hasBody
                ? new byte[0]
                : dialectRequest != null && !random.oneIn(10)
                        ? dialectRequest.body().getBytes(StandardCharsets.UTF_8)
                        : Bodies.generate(random);
        boolean chunked = hasBody && random.oneIn(3);

        List<String> lines = new ArrayList<>();
        String space = random.oneIn(40) ? random.pick("  ", "\t", "", "\u000b") : " ";
        lines.add(method + space + target + space + (random.oneIn(25) ? Heads.version(random) : "HTTP/1.1"));
        lines.addAll(random.oneIn(14) ? Heads.hosts(random) : List.of("Host: localhost"));
        if (hasBody && !random.oneIn(20)) {
            lines.add("Content-Type: " + (dialectRequest == null ? "application/json" : dialectRequest.type()));
        }
        if (random.oneIn(12)) {
            lines.addAll(Heads.framing(random, body.length));
        } else if (hasBody) {
            lines.add(chunked ? "Transfer-Encoding: chunked" : "Content-Length: " + body.length);
        }
        while (random.oneIn(5)) {
            lines.addAll(1 + random.nextInt(lines.size()), Heads.extra(random));
        }
        String lineEnd = random.oneIn(30) ? Heads.endOfLine(random) : "\r\n";
        Output out = new Output().add(String.join(lineEnd, lines)).add(lineEnd).add(lineEnd);
        return out.add(chunked ? random.oneIn(3) ? Chunks.malformed(random, body) : Chunks.valid(random, body) : body)
                .bytes();
    }

    private static String target(SeededRandom random) {
        return random.oneIn(6) ? Targets.malformedPath(random) : Targets.existingPath(random);
    }

    private static String methodFor(SeededRandom random, String target) {
        if (target.contains("/register")) {
            return "POST";
        }
        if (target.contains("/heartbeat")) {
            return "PUT";
        }
        return target.contains("/instances/") ? "DELETE" : random.pick("GET", "GET", "GET", "GET", "HEAD", "POST");
    }

    private static byte[] mutate(SeededRandom random, byte[] bytes) {
        byte[] copy = bytes.clone();
        for (int i = 1 + random.nextSkewedInt(20); i > 0; i--) {
            copy[random.nextInt(copy.length)] = (byte) random.nextInt(256);
        }
        int offset = random.nextInt(copy.length);
        int length = random.nextSkewedInt(copy.length - offset);
        Output out = new Output();
        return switch (random.nextInt(4)) {
            case 0 -> out.add(copy, 0, offset).bytes();
            case 1 ->
                out.add(copy, 0, offset)
                        .add(copy, offset + length, copy.length - offset - length)
                        .bytes();
            case 2 ->
                out.add(copy, 0, offset)
                        .add(copy, offset, length)
                        .add(copy, offset, copy.length - offset)
                        .bytes();
            default -> copy;
        };
    }
}
