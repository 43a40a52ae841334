package io.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Balancers;
import io.rollcall.Fleet;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import io.rollcall.loadbalancer.strategy.Strategy;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.time.VirtualTime;
import java.lang.Thread.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that calls and ticks do not wait while a strategy holds the balancer's lock. */
class SlowStrategyTest {
    private final VirtualTime time = new VirtualTime();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> compiling = new CompletableFuture<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void stop() {
        release.complete(null);
        threads.shutdown();
    }

    private void blockCompile(LoadBalancer balancer) throws Exception {
        Strategy slowStrategy = new Wrapper(Strategies.roundRobin(), () -> {
            compiling.complete(null);
            release.join();
        });
        threads.execute(() -> balancer.setPolicy(
                ServicePolicy.builder().strategy(slowStrategy).build()));
        compiling.get(1, TimeUnit.MINUTES);
    }

    @Test
    void keepsEjectionThatIsRequestedWhileCompileWaits() throws Exception {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(3), time);
        Selection selection = balancer.select(RequestContext.empty());
        blockCompile(balancer);

        Thread ejectingThread = new Thread(() -> selection.eject("wrong response"));
        ejectingThread.start();
        await().until(() -> Set.of(State.WAITING, State.TERMINATED).contains(ejectingThread.getState()));
        release.complete(null);
        ejectingThread.join();

        assertThat(balancer.eligibleInstances(RequestContext.empty())).doesNotContain(selection.instance());
    }

    @Test
    void leavesOverdueTickToExecutor() {
        List<Runnable> tasks = new ArrayList<>();
        LoadBalancer balancer = LoadBalancer.builder(Fleet.SERVICE)
                .clock(time)
                .executor(tasks::add)
                .build();
        balancer.update(Fleet.of(3));
        time.advance(Duration.ofSeconds(2));

        for (int i = 0; i < 3; i++) {
            balancer.select(RequestContext.empty()).reportLoad(1);
        }

        assertThat(tasks).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void reportsOutcomeWhileCompileWaits(Outcome outcome) throws Exception {
        LoadBalancer balancer = Balancers.of(Strategies.leastRequest(), Fleet.of(3), time);
        blockCompile(balancer);
        time.advance(Duration.ofSeconds(2)); // A tick is now overdue.

        Future<?> calls = threads.submit(() -> {
            for (int i = 0; i < 50; i++) {
                Selection selection = balancer.select(RequestContext.empty());
                selection.reportLoad(1);
                selection.complete(outcome);
            }
            balancer.tick();
        });

        assertThat(calls).succeedsWithin(Duration.ofMinutes(1));
    }
}
