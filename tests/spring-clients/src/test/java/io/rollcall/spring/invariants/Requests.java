package io.rollcall.spring.invariants;

import io.rollcall.spring.invariants.Exchange.Reading;
import io.rollcall.spring.invariants.Exchange.Request;
import io.rollcall.spring.invariants.Payload.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The requests of {@link DifferentialTest}. */
final class Requests {
    /** Rollcall buffers and replays bodies up to this size. */
    static final int MIB = 1 << 20;

    /** The sizes of Okio's segments, of the buffers of the JDK's client, and of Rollcall's buffers. */
    private static final List<Integer> LIMITS =
            List.of(1, 1, 1_024, 1_024, 8_192, 8_192, 16_384, 16_384, 65_536, 65_536, MIB);

    private static final List<String> METHODS = List.of("GET", "HEAD", "OPTIONS", "DELETE", "POST", "PUT", "PATCH");
    private static final List<Integer> STATUSES = List.of(201, 204, 302, 304, 307, 401, 404, 429, 500, 503);
    private static final List<Integer> REDIRECTS = List.of(302, 307);
    private static final List<Kind> REPLAYABLE_KINDS = List.of(Kind.NONE, Kind.BYTES, Kind.FILE, Kind.MULTIPART);
    private static final List<String> ENCODINGS = List.of("plain", "chunked", "gzip");

    private static final List<String> TARGETS = List.of(
            "/",
            "/a%20b/c%2Fd/",
            "/a//b;v=1",
            "/%C3%A4?q=%C3%A4",
            "/find?q=a+b&q=%26&empty&sig=YWI%2Bcd==",
            "/find?name=O'Brien",
            "/a/../b");

    private static final List<Map<String, List<String>>> HEADERS = List.of(
            Map.of(),
            Map.of("X-Tag", List.of("b", "a", "b")),
            Map.of("X-Empty", List.of("")),
            Map.of("X-Long", List.of("x".repeat(4_000))),
            Map.of("Authorization", List.of("Bearer token"), "Cookie", List.of("a=1; b=2")),
            Map.of("Accept", List.of("text/*;q=0.5"), "User-Agent", List.of("shop/1.0")),
            Map.of("Accept-Encoding", List.of("gzip")),
            Map.of("Accept-Encoding", List.of("identity")),
            Map.of("Content-Encoding", List.of("identity"), "Idempotency-Key", List.of("42")),
            Map.of("If-None-Match", List.of("\"v1\""), "Range", List.of("bytes=0-")));

    private Requests() {}

    /** Returns requests that vary one thing at a time, followed by {@code count} random combinations. */
    static List<Request> of(long seed, int count) {
        List<Request> requests = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            for (int size : kind == Kind.NONE ? List.of(0) : List.of(100, MIB + 1)) {
                requests.add(request("POST", "/", Map.of(), kind, size, "200 10 plain", false, Reading.ALL));
            }
        }
        requests.add(request("POST", "/", Map.of(), Kind.ITERATOR, MIB, "200 10 plain", false, Reading.ALL));
        for (int status : REDIRECTS) {
            for (Kind kind : REPLAYABLE_KINDS) {
                int size = kind == Kind.NONE ? 0 : 100;
                requests.add(request("PUT", "/", Map.of(), kind, size, status + " 10 plain", false, Reading.ALL));
            }
            requests.add(request("POST", "/", Map.of(), Kind.BYTES, 100, status + " 10 plain", true, Reading.ALL));
        }
        requests.add(request("PUT", "/", Map.of(), Kind.MULTIPART, MIB + 1, "307 10 plain", false, Reading.ALL));
        requests.add(request("PATCH", "/", Map.of(), Kind.BYTES, 0, "401 10 plain", false, Reading.ALL));
        TARGETS.forEach(target -> requests.add(get(target, Map.of(), "200 10 gzip", Reading.ALL)));
        HEADERS.forEach(headers -> requests.add(get("/", headers, "200 10 gzip", Reading.ALL)));
        STATUSES.forEach(status -> requests.add(get("/", Map.of(), status + " 10 plain", Reading.ALL)));
        for (Reading reading : Reading.values()) {
            requests.add(get("/", Map.of(), "200 " + (MIB + 1) + " chunked", reading));
        }
        requests.add(request("GET", "/", Map.of(), Kind.BYTES, 100, "200 10 plain", false, Reading.ALL));
        Random random = new Random(seed);
        for (int i = 0; i < count; i++) {
            requests.add(randomRequest(random));
        }
        return requests;
    }

    private static Request randomRequest(Random random) {
        int method = random.nextInt(METHODS.size());
        Kind kind = method < METHODS.indexOf("DELETE") ? Kind.NONE : pickRandom(List.of(Kind.values()), random);
        int status = random.nextBoolean() ? 200 : pickRandom(STATUSES, random);
        if (REDIRECTS.contains(status) && !REPLAYABLE_KINDS.contains(kind)) {
            status = 200; // A plain client would follow the redirect with what is left of the body.
        }
        // The JDK's client of version 17 sometimes throws a NullPointerException for an empty stream.
        int size = kind == Kind.NONE ? 0 : Math.max(kind == Kind.BYTES ? 0 : 1, randomSize(random));
        return request(
                METHODS.get(method),
                pickRandom(TARGETS, random),
                pickRandom(HEADERS, random),
                kind,
                size,
                status + " " + randomSize(random) + " " + pickRandom(ENCODINGS, random),
                random.nextInt(3) == 0,
                pickRandom(List.of(Reading.ALL, Reading.ALL, Reading.FIRST_BYTE, Reading.NOTHING), random));
    }

    private static int randomSize(Random random) {
        return pickRandom(LIMITS, random) + random.nextInt(-1, 2);
    }

    static <T> T pickRandom(List<T> values, Random random) {
        return values.get(random.nextInt(values.size()));
    }

    private static Request get(String target, Map<String, List<String>> headers, String response, Reading reading) {
        return request("GET", target, headers, Kind.NONE, 0, response, true, reading);
    }

    private static Request request(
            String method,
            String target,
            Map<String, List<String>> headers,
            Kind body,
            int size,
            String response,
            boolean intercepted,
            Reading reading) {
        Map<String, List<String>> allHeaders = new TreeMap<>(headers);
        allHeaders.put(RecordingServer.SCRIPT_HEADER, List.of(response));
        return new Request(method, target, allHeaders, body, size, intercepted, reading, null);
    }
}
