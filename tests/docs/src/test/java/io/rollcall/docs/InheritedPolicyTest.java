package io.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the routing guide's table of what a service inherits from the default policy. */
class InheritedPolicyTest {
    private static final Consumer<ServicePolicy.Builder> DEFAULTS = policy -> policy.require(Subset.env("default"))
            .require(Subset.zone("default"))
            .prefer(Subset.zone("default"))
            .route(Route.to(Subset.zone("default")))
            .laneHeader("default");
    private static final Consumer<ServicePolicy.Builder> JAVA = policy -> policy.require(Subset.zone("own"))
            .prefer(Subset.zone("own"))
            .route(Route.to(Subset.zone("own")))
            .laneHeader("own");
    private static final String RULES = """
            services:
              users: {require: {zone: own}, prefer: {zone: own}, routes: [{to: {zone: own}}], laneHeader: own}
            """;
    private static final String ISTIO = """
            apiVersion: networking.istio.io/v1
            kind: DestinationRule
            spec: {host: users, subsets: [{name: own, labels: {zone: own}}]}
            ---
            apiVersion: networking.istio.io/v1
            kind: VirtualService
            spec: {hosts: [users], http: [{route: [{destination: {host: users, subset: own}}]}]}
            """;

    private final ServicePolicies javaPolicies =
            Rollcall.builder().defaultPolicy(DEFAULTS).service("users", JAVA).policies();

    @Test
    void guideSaysWhatEachFormInherits() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../docs/guides/routing.md")))
                .containsSequence(
                        row("`require`", ServicePolicy::required),
                        row("`prefer`", ServicePolicy::preferred),
                        row("routes", ServicePolicy::routes),
                        row("lane header", policy -> String.valueOf(policy.laneHeader())));
    }

    private String row(String name, Function<ServicePolicy, Object> setting) {
        String defaultValue = setting.apply(javaPolicies.defaultPolicy()).toString();
        return Stream.of(javaPolicies.forService("users"), parse(RULES), parse(ISTIO))
                .map(policy -> describe(defaultValue, setting.apply(policy).toString()))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
    }

    private static String describe(String defaultValue, String result) {
        if (result.equals(defaultValue)) {
            return "the default applies";
        }
        if (!result.contains("own")) {
            return "the default is dropped";
        }
        if (result.startsWith(defaultValue.replace("]", ""))) {
            return "both apply";
        }
        return result.contains("default") ? "the service wins for each metadata key" : "the service wins";
    }

    private ServicePolicy parse(String text) {
        return RuleDocument.parse(text, "rules.yaml", CallerIdentity.unknown(), name -> javaPolicies.defaultPolicy())
                .policies()
                .get("users");
    }
}
