package io.rollcall.concurrency;

import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.internal.retry.RetryBudget;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Races in the load balancer and its retry budget. */
final class BalancerScenarios {
    static final List<Scenario> ALL = List.of(
            new Scenario("balancer.updateDuringPicks", BalancerScenarios::updateDuringPicks),
            new Scenario("balancer.completeTwice", BalancerScenarios::completeTwice),
            new Scenario("balancer.spendLastRetry", BalancerScenarios::spendLastRetry));

    private BalancerScenarios() {}

    private static void updateDuringPicks(World world) {
        Users users = new Users(world, ServicePolicy.defaults());
        LoadBalancer balancer = users.balancer;
        balancer.update(Users.instances(3));
        ServicePolicy policy =
                ServicePolicy.builder().attemptTimeout(Duration.ofSeconds(7)).build();
        Selection failingSelection =
                balancer.select(RequestContext.empty(), Users.instance(2)).orElseThrow();
        AtomicBoolean updated = new AtomicBoolean();
        world.race(
                () -> {
                    balancer.update(Users.instances(2));
                    updated.set(true);
                    failingSelection.complete(Outcome.CONNECTION_REFUSED);
                },
                () -> {
                    boolean afterUpdate = updated.get();
                    Selection selection = balancer.select(RequestContext.empty());
                    world.check(!afterUpdate || selection.instance().port() != 3, "a removed instance is selected");
                    selection.succeeded();
                },
                () -> {
                    balancer.setPolicy(policy);
                    balancer.tick();
                });
        users.checkSelectionsComplete();
        world.check(balancer.policy().equals(policy), "a policy is lost");
        world.check(balancer.snapshot().instances().size() == 2, "an update is lost");
    }

    private static void completeTwice(World world) {
        Users users = new Users(world, ServicePolicy.defaults());
        users.balancer.update(Users.instances(1));
        Selection selection = users.balancer.select(RequestContext.empty());
        world.race(
                () -> selection.responded(Outcome.SUCCESS),
                selection::succeeded,
                () -> selection.complete(Outcome.CANCELLED));
        users.checkSelectionsComplete();
    }

    private static void spendLastRetry(World world) {
        RetryPolicy policy = RetryPolicy.builder().minPerSecond(1).build();
        RetryBudget budget = new RetryBudget(world, () -> policy);
        List<Boolean> grants = new ArrayList<>();
        Runnable retry = () -> {
            budget.recordCall();
            grants.add(budget.acquire(false));
        };
        retry.run();
        retry.run();
        world.race(retry, retry, retry);
        world.check(Collections.frequency(grants, true) == 3, "the budget is exceeded, or not used");
    }
}
