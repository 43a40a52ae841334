package io.rollcall.cli.demo;

import static io.rollcall.loadbalancer.route.Subset.env;
import static io.rollcall.loadbalancer.route.Subset.version;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.policy.SlowStart;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleDocument;
import java.nio.file.Path;

/**
 * The load balancing policy of the demo's caller.
 *
 * @param policy the policy for user-service
 * @param prodOnly whether the caller may call only instances in env prod
 */
record DemoPolicy(ServicePolicy policy, boolean prodOnly) {
    /** The zone of the demo's caller. */
    private static final String ZONE = "eu-1a";

    /** Returns the default policy, which sends 90% of the calls to version 1.x and 10% to 2.x, in env prod only. */
    static DemoPolicy standard() {
        ServicePolicy policy = ServicePolicy.builder()
                .strategy(Strategies.weightedRandom())
                .require(env("prod"))
                .slowStart(SlowStart.disabled()) // The demo is shorter than the slow start window.
                .route(Route.split().add(90, version("1.x")).add(10, version("2.x")))
                .build();
        return new DemoPolicy(policy, true);
    }

    /**
     * Loads the policy from a rule file in Rollcall or Istio format.
     *
     * @throws io.rollcall.rules.RuleException if the file is invalid
     * @throws IllegalArgumentException if the file has no policy for user-service
     */
    static DemoPolicy from(Path document) {
        RuleDocument rules = RuleDocument.load(document, CallerIdentity.ofZone(ZONE));
        ServicePolicy policy = rules.policies().get(DemoMember.SERVICE);
        if (policy == null) {
            throw new IllegalArgumentException("--rules: " + document + " has rules for "
                    + rules.policies().keySet() + " (expected: rules for " + DemoMember.SERVICE + ")");
        }
        return new DemoPolicy(policy, false);
    }
}
