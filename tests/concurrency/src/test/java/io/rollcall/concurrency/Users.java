package io.rollcall.concurrency;

import io.rollcall.internal.call.shared.CallEnvironment;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.event.LoadBalancerListener;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The service that all scenarios use. As a listener, this class records the selections and their outcomes. */
final class Users implements LoadBalancerListener {
    static final String NAME = "users";

    final List<Outcome> outcomes = new ArrayList<>();
    final LoadBalancer balancer;
    private final World world;
    private int selections;

    Users(World world, ServicePolicy policy) {
        this.world = world;
        this.balancer = LoadBalancer.builder(NAME)
                .clock(world)
                .randomness(() -> 0)
                .executor(world::start)
                .policy(policy)
                .listener(this)
                .build();
    }

    static ServiceInstance instance(int number) {
        return ServiceInstance.named(NAME)
                .id("u" + number)
                .host("127.0.0.1")
                .port(number)
                .build();
    }

    static List<ServiceInstance> instances(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Users::instance).toList();
    }

    @Override
    public void onSelected(ServiceInstance instance) {
        selections++;
    }

    @Override
    public void onFinished(ServiceInstance instance, Outcome outcome) {
        outcomes.add(outcome);
    }

    void checkSelectionsComplete() {
        world.check(outcomes.size() == selections, selections + " selections have the outcomes " + outcomes);
    }

    void checkReleased(CallEnvironment calls) {
        checkSelectionsComplete();
        world.check(
                calls.bulkheads().runningCalls(NAME) + calls.bulkheads().queuedCalls(NAME) == 0, "a permit is lost");
        world.check(!calls.outgoingCalls().isAnyRunning(), "shutdown would wait for a completed call");
        world.check(!outcomes.contains(Outcome.CONNECTION_ERROR), "a healthy instance gets a connection error");
    }
}
