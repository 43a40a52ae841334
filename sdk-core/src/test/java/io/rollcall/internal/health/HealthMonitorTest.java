package io.rollcall.internal.health;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.health.HealthCheck;
import io.rollcall.health.HealthCheck.Result;
import io.rollcall.model.InstanceStatus;
import io.rollcall.registration.RegistrationOptions;
import io.rollcall.testing.FullHeapError;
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
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
    private final VirtualScheduler time = new VirtualScheduler();
    private final Map<String, HealthCheck> checks = new LinkedHashMap<>();
    private final List<Health> notifications = new ArrayList<>();
    private final Map<String, Result> results = new LinkedHashMap<>();
    private Executor executor = Runnable::run;

    @Test
    void isUpAndRunsNothingWithoutChecks() {
        assertThat(startMonitor().health()).isEqualTo(Health.UNCHECKED);
        assertThat(time.pending()).isZero();
    }

    @Test
    void isStartingUntilEveryCheckHasAResult() {
        List<Runnable> queuedTasks = new ArrayList<>();
        executor = queuedTasks::add;
        setResult("db", Result.up());
        setResult("cache", Result.up());
        HealthMonitor monitor = startMonitor();
        time.runDue();

        queuedTasks.get(0).run();
        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.STARTING, "cache: no result yet"));
        queuedTasks.get(1).run();

        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.UP, ""));
        assertThat(notifications).containsExactly(monitor.health());
    }

    @Test
    void appliesFirstResultImmediately() {
        checks.put("db", () -> {
            throw new IllegalStateException("connection\nrefused");
        });
        HealthMonitor monitor = startMonitor();
        time.runDue();

        assertThat(monitor.health())
                .isEqualTo(Health.of(InstanceStatus.DOWN, "db: IllegalStateException: connection refused"));
    }

    @Test
    void acceptsChecksWithDifferentReturnTypes() {
        AtomicInteger closeCount = new AtomicInteger();
        Connection connection = stub(Connection.class, closeCount::incrementAndGet);
        DataSource dataSource = stub(DataSource.class, () -> connection);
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
        HealthMonitor monitor = startMonitor();
        time.runDue();

        assertThat(monitor.health().reason())
                .isEqualTo("condition: returned false; nothing: returned null;"
                        + " failure: SQLException: refused; details: lag 31 s");
        assertThat(closeCount).hasValue(2);
    }

    @Test
    void treatsFutureCompletedWithoutValueAsUp() {
        checks.put("ping", HealthCheck.doesNotThrow(() -> CompletableFuture.runAsync(() -> {}, Runnable::run)));
        HealthMonitor monitor = startMonitor();
        time.runDue();

        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void awaitsCompletionStageLikeFuture() {
        checks.put("up", HealthCheck.doesNotThrow(() -> CompletableFuture.completedStage(true)));
        checks.put("down", HealthCheck.doesNotThrow(() -> CompletableFuture.failedStage(new SQLException("refused"))));
        HealthMonitor monitor = startMonitor();
        time.runDue();

        assertThat(monitor.health().reason()).startsWith("down: ").endsWith("SQLException: refused");
    }

    private static <T> T stub(Class<T> type, Callable<?> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> result.call()));
    }

    @Test
    void goesDownAfterThreeConsecutiveFailuresAndUpAfterTwoSuccesses() {
        setResult("db", Result.up());
        HealthMonitor monitor = startMonitor();
        time.runDue();
        setResult("db", Result.down("slow"));
        time.advance(ofSeconds(10));
        setResult("db", Result.up());
        time.advance(ofSeconds(5));
        setResult("db", Result.down("slow"));
        time.advance(ofSeconds(10));
        assertThat(monitor.health().isUp()).isTrue();

        time.advance(ofSeconds(5));
        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.DOWN, "db: slow"));
        setResult("db", Result.up());
        time.advance(ofSeconds(5));
        assertThat(monitor.health().isUp()).isFalse();
        time.advance(ofSeconds(5));

        assertThat(monitor.health().isUp()).isTrue();
        assertThat(notifications)
                .extracting(Health::status)
                .containsExactly(InstanceStatus.UP, InstanceStatus.DOWN, InstanceStatus.UP);
    }

    @Test
    void reportsDownAndNamesCheckIfOneCheckIsDown() {
        setResult("db", Result.up());
        setResult("cache", Result.down("full"));
        HealthMonitor monitor = startMonitor();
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
        HealthMonitor monitor = startMonitor(runs::add);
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
        setResult("db", Result.up());
        HealthMonitor monitor = startMonitor(runs::add);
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
        ExecutorService singleThread = Executors.newSingleThreadExecutor();
        CountDownLatch checkStarted = new CountDownLatch(1);
        AtomicInteger interrupts = new AtomicInteger();
        checks.put("db", () -> {
            checkStarted.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupts.incrementAndGet();
                Thread.currentThread().interrupt();
            }
            return Result.up();
        });
        HealthMonitor monitor = startMonitor(singleThread::execute);
        time.runDue();
        checkStarted.await();

        time.advance(ofSeconds(1));

        assertThat(monitor.health().reason()).isEqualTo("db: no result within 1s");
        await().until(() -> interrupts.get() == 1);
        assertThat(singleThread
                        .submit(() -> Thread.currentThread().isInterrupted())
                        .get())
                .isFalse();
        singleThread.shutdownNow();
    }

    @Test
    void lateResultOfARunThatTimedOutIsNotCounted() {
        AtomicInteger runs = new AtomicInteger();
        checks.put("db", () -> {
            runs.incrementAndGet();
            time.advance(ofSeconds(1));
            return Result.up();
        });
        HealthMonitor monitor = startMonitor();

        time.runDue();

        assertThat(monitor.health()).isEqualTo(Health.of(InstanceStatus.DOWN, "db: no result within 1s"));
        time.advance(ofSeconds(5));
        assertThat(runs).hasValue(2);
        assertThat(monitor.health().status()).isEqualTo(InstanceStatus.DOWN);
    }

    @Test
    void checkWithoutAThreadIsRetried() {
        AtomicInteger executions = new AtomicInteger();
        setResult("db", Result.up());
        HealthMonitor monitor = startMonitor(task -> {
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
    void checksAgainAfterHeapWasFullAtStartOfRun() {
        AtomicBoolean heapFull = new AtomicBoolean(true);
        setResult("db", Result.up());
        HealthMonitor monitor = startMonitor(task -> {
            if (heapFull.getAndSet(false)) {
                throw new FullHeapError();
            }
            task.run();
        });

        time.advance(ofSeconds(10));

        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void checksAgainAfterHeapWasFullDuringRun() {
        AtomicBoolean heapFull = new AtomicBoolean(true);
        checks.put("db", () -> {
            if (heapFull.getAndSet(false)) {
                throw new FullHeapError();
            }
            return Result.up();
        });
        HealthMonitor monitor = startMonitor(time);

        time.advance(ofSeconds(10));

        assertThat(monitor.health().isUp()).isTrue();
    }

    @Test
    void closedMonitorRunsAndNotifiesNothing() {
        setResult("db", Result.up());
        HealthMonitor monitor = startMonitor();
        time.runDue();
        monitor.close();
        setResult("db", Result.down("gone"));

        time.advance(ofSeconds(60));

        assertThat(notifications).hasSize(1);
        assertThat(time.pending()).isZero();
    }

    @Test
    void skipsQueuedCheckAfterClose() {
        List<Runnable> queuedTasks = new ArrayList<>();
        AtomicInteger runs = new AtomicInteger();
        checks.put("db", () -> {
            runs.incrementAndGet();
            return Result.up();
        });
        HealthMonitor monitor = startMonitor(queuedTasks::add);
        time.runDue();

        monitor.close();
        queuedTasks.get(0).run();

        assertThat(runs).hasValue(0);
    }

    @Test
    void neverRunsIfClosedBeforeStart() {
        setResult("db", Result.up());
        HealthMonitor monitor =
                new HealthMonitor("orders", checks, HealthConfig.defaults(), time, executor::execute, Runnable::run);
        monitor.close();

        monitor.start(() -> notifications.add(monitor.health()));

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

    private void setResult(String check, Result result) {
        results.put(check, result);
        checks.putIfAbsent(check, () -> results.get(check));
    }

    private HealthMonitor startMonitor() {
        return startMonitor(executor::execute);
    }

    private HealthMonitor startMonitor(Executor checkExecutor) {
        HealthMonitor monitor =
                new HealthMonitor("orders", checks, HealthConfig.defaults(), time, checkExecutor, Runnable::run);
        monitor.start(() -> notifications.add(monitor.health()));
        return monitor;
    }
}
