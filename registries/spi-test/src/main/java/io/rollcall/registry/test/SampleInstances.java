package io.rollcall.registry.test;

import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Draws instances from the forms that real teams use. Each form of a field is drawn once before any form is repeated,
 * so a small sample has all forms, and the seed decides how they are combined. This class is not thread-safe.
 */
final class SampleInstances {
    /** The number of instances that contains every form, and gives each service two instances. */
    static final int COUNT = 24;

    /** Some names are prefixes of others. No two names differ only in case, which some registries ignore. */
    private static final List<String> SERVICES = List.of(
            "order",
            "order-api",
            "order-api-v2",
            "PaymentService",
            "USER-SERVICE",
            "user_profile",
            "billing.prod",
            "com.example.StockApi",
            "3ds-gateway",
            "providers:com.example.Api:1.0.0:",
            "PAY@@invoices",
            "customer-loyalty-and-promotions-recommendation-engine-eu-west-1");

    /** An empty string stands for the default id. Several services get the same id. */
    private static final List<String> IDS = List.of(
            "",
            "1",
            "10",
            "web_1",
            "WEB01.corp.example.com",
            "i-0a1b2c3d4e5f67890",
            "api-7d9f8b6c5-x2x4z",
            "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b");

    private static final List<String> HOSTS = List.of(
            "10.0.0.7",
            "192.168.178.20",
            "2001:db8::7",
            "fd00:0:0:0:0:0:0:1a",
            "2001:DB8:0:1::A",
            "app01",
            "shop_orders_1",
            "WEB01.Corp.Example.com",
            "ip-10-0-0-7.eu-west-1.compute.internal",
            "api-0.api.shop.svc.cluster.local.");

    // An empty string leaves the following fields unset.
    private static final List<String> VERSIONS =
            List.of("", "1.4.0", "1.10", "v2", "2.0.0-rc.1+build.5", "1.0-SNAPSHOT", "2026.01.15", "0123e45", "R7 GA");
    private static final List<String> ENVS = List.of("", "prod", "PROD", "staging_2", "pr-1234", "feature/login");
    private static final List<String> ZONES = List.of("", "eu-west-1a", "DC1", "1", "rack 12");
    private static final List<String> WEIGHTS = List.of("", "0", "1", "7", "29", "57", "100", "250", "10000");

    private static final List<String> KEYS = List.of(
            "team",
            "buildNumber",
            "GIT_COMMIT",
            "jvm_xmx",
            "management.port",
            "management-port",
            "management.context-path",
            "health-path",
            "prometheus.io/scrape",
            "app.kubernetes.io/name",
            "traefik.http.routers.api.rule",
            "consul-version",
            "gRPC_port",
            "tags[0]",
            "cost center",
            "id",
            "status",
            "port",
            "2fa",
            "größe");

    private static final List<String> VALUES = List.of(
            "",
            "true",
            "null",
            "007",
            "1.50",
            "a,b=c;d",
            "50% + 1 & more",
            " padded ",
            "/actuator",
            "https://wiki.example.com/a%20b?c=d#e",
            "{\"roles\": [\"read\", \"write\"]}",
            "Host(`api.example.com`) && PathPrefix(`/v1`)",
            "C:\\Program Files\\app",
            "${unresolved}",
            "<none>",
            "Zürich 订单 🚀",
            "A description that is too long for some registries. ".repeat(19));

    private static final int MAX_CUSTOM_ENTRIES = 4;

    private final Random random;
    private final Map<List<String>, Deque<String>> decks = new HashMap<>();

    SampleInstances(long seed) {
        this.random = new Random(seed);
    }

    /** Returns {@link #COUNT} instances. The instances of a service have different ids and ports. */
    List<ServiceInstance> drawInstances() {
        List<ServiceInstance> instances = new ArrayList<>();
        while (instances.size() < COUNT) {
            String service = draw(SERVICES);
            instances.add(drawInstance(service, 1_024 + random.nextInt(30_000)));
            instances.add(drawInstance(service, 32_768 + random.nextInt(32_768)));
        }
        return instances;
    }

    private ServiceInstance drawInstance(String service, int port) {
        ServiceInstance.Builder builder = ServiceInstance.named(service)
                .host(draw(HOSTS))
                .port(port)
                .secure(random.nextBoolean())
                .generation(1_767_225_600_000L + random.nextInt(1_000_000))
                .registeredAt(1_767_225_600_000L);
        String id = draw(IDS);
        return drawMetadata((id.isEmpty() ? builder : builder.id(id)).build());
    }

    /** Returns a copy of {@code instance} in which all metadata is replaced. */
    ServiceInstance drawMetadata(ServiceInstance instance) {
        ServiceInstance.Builder builder = instance.toBuilder();
        instance.metadata().keySet().forEach(builder::removeMetadata);
        builder.version(draw(VERSIONS)).env(draw(ENVS)).zone(draw(ZONES));
        String weight = draw(WEIGHTS);
        if (!weight.isEmpty()) {
            builder.metadata(Metadata.WEIGHT, weight);
        }
        for (int count = random.nextInt(MAX_CUSTOM_ENTRIES + 1); count > 0; count--) {
            builder.metadata(draw(KEYS), draw(VALUES));
        }
        return builder.build();
    }

    private String draw(List<String> forms) {
        Deque<String> deck = decks.computeIfAbsent(forms, key -> new ArrayDeque<>());
        if (deck.isEmpty()) {
            List<String> shuffledForms = new ArrayList<>(forms);
            Collections.shuffle(shuffledForms, random);
            deck.addAll(shuffledForms);
        }
        return deck.remove();
    }
}
