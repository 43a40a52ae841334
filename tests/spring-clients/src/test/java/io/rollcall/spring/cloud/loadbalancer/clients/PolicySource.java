package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.spring.cloud.loadbalancer.clients.MixedFleet.SERVICE;
import static io.rollcall.spring.cloud.loadbalancer.clients.MixedFleet.SHORT_TIMEOUT_SERVICE;

import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Three ways to write the policies for a {@link MixedFleet}: production only, a 10% canary, a timeout, a bulkhead and
 * shards.
 */
enum PolicySource {
    CODE_OR_PROPERTIES,
    RULE_FILE,
    ISTIO_FILE_OVER_DEFAULTS;

    private static final String RULES = """
            services:
              users-mixed:
                require: {env: prod}
                timeout: 50s
                bulkhead: {maxConcurrentCalls: 2, maxQueuedCalls: 0}
                routes: [{split: [{weight: 90, to: {version: 1.x}}, {weight: 10, to: {version: 2.x}}]}]
              users-short-timeout: {timeout: 200ms}
              users-sharded: {require: {shard: {sameAs: x-shard}}, timeout: 50s}
            """;

    private static final String ISTIO_RULES = """
            apiVersion: networking.istio.io/v1
            kind: DestinationRule
            spec:
              host: users-mixed
              subsets: [{name: v1, labels: {version: 1.0.0}}, {name: v2, labels: {version: 2.0.0}}]
            ---
            apiVersion: networking.istio.io/v1
            kind: VirtualService
            spec:
              hosts: [users-mixed]
              http:
                - route:
                    - {weight: 90, destination: {host: users-mixed, subset: v1}}
                    - {weight: 10, destination: {host: users-mixed, subset: v2}}
            ---
            apiVersion: networking.istio.io/v1
            kind: DestinationRule
            spec: {host: users-short-timeout}
            ---
            apiVersion: networking.istio.io/v1
            kind: DestinationRule
            spec: {host: users-sharded}
            """;

    /** Configures an application without Spring. */
    void configure(RollcallBuilder builder, Path directory) throws IOException {
        if (this != RULE_FILE) {
            builder.defaultPolicy(policy -> policy.require(Subset.env("prod"))
                    .timeout(Duration.ofSeconds(50))
                    .bulkhead(bulkhead -> bulkhead.maxConcurrentCalls(2).maxQueuedCalls(0)));
            builder.service(SHORT_TIMEOUT_SERVICE, policy -> policy.timeout(Duration.ofMillis(200)));
            builder.service(
                    MixedFleet.SHARDED_SERVICE,
                    policy -> policy.require(Subset.metadata("shard").sameAs(MixedFleet.SHARD_HEADER)));
        }
        if (this == CODE_OR_PROPERTIES) {
            Route split = Route.split().add(90, Subset.version("1.x")).add(10, Subset.version("2.x"));
            builder.service(SERVICE, policy -> policy.route(split));
        } else {
            RuleDocument rules =
                    RuleDocument.load(writeFile(directory), CallerIdentity.unknown(), builder.policies()::forService);
            builder.policies(builder.policies().with(rules.policies()));
        }
    }

    /** Returns the properties of a Spring application. */
    List<String> toProperties(Path directory) throws IOException {
        List<String> properties = new ArrayList<>();
        if (this != RULE_FILE) {
            properties.add("rollcall.defaults.require.env=prod");
            properties.add("rollcall.defaults.timeout=50s");
            properties.add("rollcall.defaults.bulkhead.max-concurrent-calls=2");
            properties.add("rollcall.defaults.bulkhead.max-queued-calls=0");
            properties.add("rollcall.services.users-short-timeout.timeout=200ms");
            properties.add("rollcall.services.users-sharded.require.shard.same-as=x-shard");
        }
        if (this == CODE_OR_PROPERTIES) {
            properties.add("rollcall.services.users-mixed.routes[0].split[0].weight=90");
            properties.add("rollcall.services.users-mixed.routes[0].split[0].to.version=1.x");
            properties.add("rollcall.services.users-mixed.routes[0].split[1].weight=10");
            properties.add("rollcall.services.users-mixed.routes[0].split[1].to.version=2.x");
        } else {
            properties.add("rollcall.rules=" + writeFile(directory).toUri());
        }
        return properties;
    }

    private Path writeFile(Path directory) throws IOException {
        return Files.writeString(directory.resolve("rules.yaml"), this == RULE_FILE ? RULES : ISTIO_RULES);
    }
}
