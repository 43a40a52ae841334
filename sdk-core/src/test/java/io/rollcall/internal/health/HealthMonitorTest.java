package io.rollcall.internal.health;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.health.HealthCheck;
import io.rollcall.health.HealthCheck.Result;
import io.rollcall.model.InstanceStatus;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.testing.VirtualScheduler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final Map<String, HealthCheck> checks = new LinkedHashMap<>();
    private final List<Health> notified = new ArrayList<>();
    private final Map<String, Result> results = new LinkedHashMap<>();
    private Executor threads = Runnable::run;

    @Test
    void isUpAndRunsNothingWithoutChecks() {
        assertThat(started().health()).isEqualTo(Health.UNCHECKED);
        assertThat(time.pending()).isZero();
    }

    @Test
    void isStartingUntilEveryCheckHasAResult() {
        List<Runnable> waiting = new ArrayList<>();
        threads = waiting::add;
        finds("db", Result.up());
        finds("cache", Result.up());
        HealthMonitor monitor = started();
        time.runDue();

        waiting.get(0).run();
        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.STARTING, "cache: no result yet"));
        waiting.get(1).run();

        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.UP, ""));
        assertThat(notified).containsExactly(monitor.health());
    }

    @Test
    void appliesFirstResultImmediately() {
        checks.put("db", () -> {
            throw new IllegalStateException("connection\nrefused");
        });
        HealthMonitor monitor = started();
        time.runDue();

        assertThat(monitor.health())
                .isEqualTo(Health.of(InstanceStatus.DOWN, "db: IllegalStateException: connection refused"));
    }

    @Test
    void acceptsChecksWithDifferentReturnTypes() {
        AtomicInteger closed = new AtomicInteger();
        Connection connection = made(Connection.class, closed::incrementAndGet);
        DataSource dataSource = made(DataSource.class, () -> connection);
        AtomicBoolean db = new AtomicBoolean();
        checks.putAll(RegistrationOptions.builder()
                .healthCheck("connection", HealthCheck.doesNotThrow(dataSource::getConnection))
                .healthCheck("condition", HealthCheck.isTrue(db::get))
                .healthCheck("later", HealthCheck.doesNotThrow(() -> CompletableFuture.completedFuture(connection)))
                .healthCheck("nothing", () -> null)
                .healthCheck("failure", () -> {
                    throw new SQLException("refused");
                })
                .healthCheck("details", () -> db.get() ? Result.up() : Result.down("lag 31 s"))
                .build()
                .healthChecks());
        HealthMonitor monitor = started();
        time.runDue();

        assertThat(monitor.health().reason())
                .isEqualTo("condition: returned false; nothing: returned null;"
                        + " failure: SQLException: refused; details: lag 31 s");
        assertThat(closed).hasValue(2);
    }

    @Test
    void treatsFutureCompletedWithoutValueAsUp() {
        checks.put("ping", HealthCheck.doesNotThrow(() -> CompletableFuture.runAsync(() -> {}, Runnable::run)));
        HealthMonitor monitor = started();
        time.runDue();

        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void awaitsCompletionStageLikeFuture() {
        checks.put("up", HealthCheck.doesNotThrow(() -> CompletableFuture.completedStage(true)));
        checks.put("down", HealthCheck.doesNotThrow(() -> CompletableFuture.failedStage(new SQLException("refused"))));
        HealthMonitor monitor = started();
        time.runDue();

        assertThat(monitor.health().reason()).startsWith("down: ").endsWith("SQLException: refused");
    }

    private static <T> T made(Class<T> type, Callable<?> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result.call()));
    }

    @Test
    void goesDownAfterThreeConsecutiveFailuresAndUpAfterTwoSuccesses() {
        finds("db", Result.up());
        HealthMonitor monitor = started();
        time.runDue();
        finds("db", Result.down("slow"));
        time.advance(ofSeconds(10));
        finds("db", Result.up());
        time.advance(ofSeconds(5));
        finds("db", Result.down("slow"));
        time.advance(ofSeconds(10));
        assertThat(monitor.health().isUp()).isTrue();

        time.advance(ofSeconds(5));
        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.DOWN, "db: slow"));
        finds("db", Result.up());
        time.advance(ofSeconds(5));
        assertThat(monitor.health().isUp()).isFalse();
        time.advance(ofSeconds(5));

        assertThat(monitor.health().isUp()).isTrue();
        assertThat(notified)
                .extracting(Health::status)
                .containsExactly(InstanceStatus.UP, InstanceStatus.DOWN, InstanceStatus.UP);
    }

    @Test
    void reportsDownAndNamesCheckIfOneCheckIsDown() {
        finds("db", Result.up());
        finds("cache", Result.down("full"));
        HealthMonitor monitor = started();
        time.runDue();

        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.DOWN, "cache: full"));
    }

    @Test
    void countsHungCheckEachIntervalWithoutRestartingIt() {
        List<Runnable> runs = new ArrayList<>();
        Runnable[] hang = {() -> {}};
        checks.put("db", () -> {
            hang[0].run();
            return Result.up();
        });
        HealthMonitor monitor = started(runs::add);
        time.runDue();
        runs.get(0).run();
        time.advance(ofSeconds(5));
        hang[0] = () -> {
            time.advance(ofMillis(9_999));
            assertThat(monitor.health().isUp()).isTrue();
            time.advance(ofMillis(1));
        };
        runs.get(1).run();

        assertThat(runs).hasSize(2);
        assertThat(monitor.health().reason()).isEqualTo("db: still running, no result within 1s");
    }

    @Test
    void countsQueuedCheckEachIntervalWithoutTimingItOut() {
        List<Runnable> runs = new ArrayList<>();
        finds("db", Result.up());
        HealthMonitor monitor = started(runs::add);
        time.runDue();
        runs.get(0).run();

        time.advance(ofMillis(19_999));
        assertThat(monitor.health().isUp()).isTrue();
        time.advance(ofMillis(1));

        assertThat(monitor.health().reason()).isEqualTo("db: waiting for a thread");
        runs.get(1).run();
        time.advance(ofSeconds(5));
        runs.get(2).run();
        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void interruptsHungCheckAndReusesItsThread() throws Exception {
        ExecutorService one = Executors.newSingleThreadExecutor();
        CountDownLatch hanging = new CountDownLatch(1);
        AtomicInteger interrupted = new AtomicInteger();
        checks.put("db", () -> {
            hanging.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.incrementAndGet();
                Thread.currentThread().interrupt();
            }
            return Result.up();
        });
        HealthMonitor monitor = started(one::execute);
        time.runDue();
        hanging.await();

        time.advance(ofSeconds(1));

        assertThat(monitor.health().reason()).isEqualTo("db: no result within 1s");
        await().atMost(ofSeconds(60)).until(() -> interrupted.get() == 1);
        assertThat(one.submit(() -> Thread.currentThread().isInterrupted()).get())
                .isFalse();
        one.shutdownNow();
    }

    @Test
    void lateResultOfARunThatTimedOutIsNotCounted() {
        AtomicInteger runs = new AtomicInteger();
        checks.put("db", () -> {
            runs.incrementAndGet();
            time.advance(ofSeconds(1));
            return Result.up();
        });
        HealthMonitor monitor = started();

        time.runDue();

        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.DOWN, "db: no result within 1s"));
        time.advance(ofSeconds(5));
        assertThat(runs).hasValue(2);
        assertThat(monitor.health().status()).isEqualTo(InstanceStatus.DOWN);
    }

    @Test
    @Tag("F11")
    void checkWithoutAThreadIsRetried() {
        AtomicInteger executions = new AtomicInteger();
        finds("db", Result.up());
        HealthMonitor monitor = started(task -> {
            if (executions.incrementAndGet() == 1) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            task.run();
        });
        time.runDue();
        assertThat(monitor.health().reason()).isEqualTo("db: no thread available");

        time.advance(ofSeconds(10));

        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void closedMonitorRunsAndNotifiesNothing() {
        finds("db", Result.up());
        HealthMonitor monitor = started();
        time.runDue();
        monitor.close();
        finds("db", Result.down("gone"));

        time.advance(ofSeconds(60));

        assertThat(notified).hasSize(1);
        assertThat(time.pending()).isZero();
    }

    @Test
    void skipsQueuedCheckAfterClose() {
        List<Runnable> waiting = new ArrayList<>();
        AtomicInteger runs = new AtomicInteger();
        checks.put("db", () -> {
            runs.incrementAndGet();
            return Result.up();
        });
        HealthMonitor monitor = started(waiting::add);
        time.runDue();

        monitor.close();
        waiting.get(0).run();

        assertThat(runs).hasValue(0);
    }

    @Test
    void neverRunsIfClosedBeforeStart() {
        finds("db", Result.up());
        HealthMonitor monitor =
                new HealthMonitor("orders", checks, HealthConfig.defaults(), time, threads::execute, Runnable::run);
        monitor.close();

        monitor.start(() -> notified.add(monitor.health()));

        assertThat(time.pending()).isZero();
    }

    @Test
    void combinesToWorstStatusWithAllItsReasons() {
        Health up = Health.of(InstanceStatus.UP, "");
        Health starting = Health.of(InstanceStatus.STARTING, "db: no result yet");
        Health down = Health.of(InstanceStatus.DOWN, "cache: full");

        assertThat(up.and(Health.UNCHECKED)).isSameAs(up);
        assertThat(Health.UNCHECKED.and(up)).isSameAs(up);
        assertThat(Health.UNCHECKED.and(Health.UNCHECKED)).isSameAs(Health.UNCHECKED);
        assertThat(up.and(starting)).isEqualTo(starting);
        assertThat(starting.and(down)).isEqualTo(down);
        assertThat(down.and(up)).isEqualTo(down);
        assertThat(down.and(Health.of(InstanceStatus.DOWN, "ldap: refused")).reason())
                .isEqualTo("cache: full; ldap: refused");
    }

    private void finds(String check, Result result) {
        results.put(check, result);
        checks.putIfAbsent(check, () -> results.get(check));
    }

    private HealthMonitor started() {
        return started(threads::execute);
    }

    private HealthMonitor started(Executor on) {
        HealthMonitor monitor = new HealthMonitor("orders", checks, HealthConfig.defaults(), time, on, Runnable::run);
        monitor.start(() -> notified.add(monitor.health()));
        return monitor;
    }
}
