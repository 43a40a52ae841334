package io.rollcall.spring.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.RollcallListener;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.spring.invariants.Exchange.Head;
import io.rollcall.spring.invariants.Exchange.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Sends the same requests through each plain client and its balanced form, to one real server. Compares what the server
 * received, what the application got, and how often the application's code ran.
 */
class DifferentialTest {
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

    /** A service with the default policy, and a service whose timeouts and hedging make calls take other code paths. */
    private static final List<String> SERVICES = List.of("defaults", "timed");

    /** Spring's balancer serves this service, because its instance is in Spring Cloud's properties. */
    private static final String SPRING_SERVICE = "spring";

    private final Set<AllowedDifference> seenDifferences = EnumSet.noneOf(AllowedDifference.class);

    /** The first example of each unexpected difference, by client and aspect. */
    private final Map<String, String> unexpectedDifferences = new LinkedHashMap<>();

    @Test
    @Timeout(600)
    void balancedClientsDifferOnlyAsDocumented() throws IOException {
        compare(Requests.of(1, 25));
    }

    @Test
    @Tag("slow")
    @Timeout(3_600)
    void balancedClientsDifferOnlyAsDocumentedInManyCombinations() throws IOException {
        compare(Requests.of(
                Long.getLong("rollcall.fuzz.seed", 2), Integer.getInteger("rollcall.differential.requests", 1_500)));
    }

    @Test
    void documentationListsAllowedDifferences() throws IOException {
        Stream<String> rows = Files.readAllLines(Path.of("../../docs/guides/calls.md")).stream()
                .dropWhile(line -> !line.equals("## What changes when a client is balanced"))
                .dropWhile(line -> !line.startsWith("|-"))
                .skip(1)
                .takeWhile(line -> line.startsWith("|"));

        assertThat(rows.map(row -> row.split("\\|")[1].strip()))
                .containsExactlyElementsOf(Stream.of(AllowedDifference.values())
                        .map(rule -> rule.title)
                        .toList());
    }

    private void compare(List<Request> requests) throws IOException {
        try (RecordingServer server = new RecordingServer();
                Applications apps = new Applications(
                        "static:defaults=%1$s;timed=%1$s".formatted(server.authority()),
                        new RollcallListener() {},
                        "spring.cloud.discovery.client.simple.instances.%s[0].uri=http://%s"
                                .formatted(SPRING_SERVICE, server.authority()))) {
            for (Client client : apps.clients()) {
                client.rollcall()
                        .service("timed")
                        .setPolicy(ServicePolicy.builder()
                                .timeout(LONG_TIMEOUT)
                                .attemptTimeout(LONG_TIMEOUT)
                                .hedging(Hedging.after(LONG_TIMEOUT))
                                .build());
                for (int i = 0; i < requests.size(); i++) {
                    compare(client, requests.get(i), SERVICES.get(i % SERVICES.size()), server);
                }
                awaitNothingInFlight(client);
            }
        }
        assertThat(String.join("\n", unexpectedDifferences.values())).isEmpty();
        assertThat(seenDifferences)
                .as("the allowed differences that still exist")
                .containsExactly(AllowedDifference.values());
    }

    private void compare(Client client, Request request, String service, RecordingServer server) {
        Map<String, String> plain = observe(client.plain(), new Exchange(server.authority(), request), server);
        if (client.isSpringCloudClient() && request.target().contains("//")) {
            // The control for such a path is Spring's balancer. It is no control for queries, which it rewrites.
            Map<String, String> spring = observe(client.balanced(), new Exchange(SPRING_SERVICE, request), server);
            plain.computeIfPresent("target", (aspect, plainTarget) -> spring.get(aspect));
        }
        Map<String, String> balanced = observe(client.balanced(), new Exchange(service, request), server);
        for (Difference difference : differences(client, request, plain, balanced)) {
            Stream.of(AllowedDifference.values())
                    .filter(rule -> rule.matcher.test(difference))
                    .findFirst()
                    .ifPresentOrElse(
                            seenDifferences::add,
                            () -> unexpectedDifferences.putIfAbsent(
                                    client + difference.aspect(), difference.toString()));
        }
    }

    /** If the outcomes differ, the other aspects would only repeat that difference. */
    private static List<Difference> differences(
            Client client, Request request, Map<String, String> plain, Map<String, String> balanced) {
        Set<String> aspects = new TreeSet<>(Set.of("outcome"));
        if (plain.get("outcome").equals(balanced.get("outcome"))) {
            aspects.addAll(plain.keySet());
            aspects.addAll(balanced.keySet());
        }
        List<Difference> differences = new ArrayList<>();
        for (String aspect : aspects) {
            String plainValue = plain.getOrDefault(aspect, Difference.NONE);
            String balancedValue = balanced.getOrDefault(aspect, Difference.NONE);
            if (!plainValue.equals(balancedValue)) {
                differences.add(new Difference(client, request, aspect, plainValue, balancedValue));
            }
        }
        return differences;
    }

    private static Map<String, String> observe(Sender sender, Exchange exchange, RecordingServer server) {
        Map<String, String> aspects = new TreeMap<>();
        try {
            sender.send(exchange);
            Head head = exchange.head();
            aspects.put("outcome", "status " + head.status());
            head.headers().forEach((name, values) -> aspects.put("response header " + name, values.toString()));
            aspects.remove("response header date");
            aspects.put("response body", RecordingServer.checksum(exchange.body()));
        } catch (Exception e) {
            aspects.put("outcome", e.getClass().getSimpleName());
        }
        List<Map<String, String>> receivedRequests = server.takeRequests();
        aspects.put("the number of requests", Integer.toString(receivedRequests.size()));
        for (Map<String, String> request : receivedRequests) {
            request.forEach((aspect, value) -> aspects.merge(aspect, value, (first, next) -> first + ", then " + next));
        }
        aspects.put(Difference.BODY_RUNS, Integer.toString(exchange.payload.runs()));
        aspects.put("the number of interceptor runs", exchange.interceptions.toString());
        return aspects;
    }

    private static void awaitNothingInFlight(Client client) {
        for (String service : SERVICES) {
            await(client.name())
                    .untilAsserted(() -> assertThat(
                                    client.rollcall().service(service).explain().toString())
                            .doesNotContainPattern("[1-9]\\d* in flight"));
        }
    }
}
