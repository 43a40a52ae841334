package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.testing.ChildInstance;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a cluster of 30 processes and one caller on a single host. */
@Tag("slow")
class FleetOfProcessesTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(2);
    private static final int PROCESSES = 30;
    private static final int MAX_CONCURRENT_STARTS = 3;
    private static final int CALLS_PER_SECOND = 200;
    private static final Request REQUEST =
            new Request.Builder().url("http://orders/").build();

    private final List<ChildProcess> processes = new ArrayList<>();
    private final AtomicInteger startedCalls = new AtomicInteger();
    private final AtomicInteger completedCalls = new AtomicInteger();
    private final List<String> failures = new ArrayList<>();

    @AfterEach
    void stopProcesses() {
        processes.forEach(ChildProcess::kill);
        processes.forEach(ChildProcess::close);
    }

    private void start(String seed) {
        while (processes.size() < PROCESSES) {
            List<ChildProcess> batch = Stream.generate(() -> "o-" + processes.size())
                    .limit(MAX_CONCURRENT_STARTS)
                    .map(id -> {
                        ChildProcess process = ChildProcess.start(ChildInstance.class, seed, "orders", id);
                        processes.add(process);
                        return process;
                    })
                    .toList();
            batch.forEach(ChildProcess::awaitReady);
        }
    }

    private void call(Rollcall caller) {
        startedCalls.incrementAndGet();
        caller.httpClient().newCall(REQUEST).enqueue(new Callback() {
            @Override
            public void onResponse(Call call, Response response) {
                response.close();
                recordResult(response.isSuccessful() ? "" : response.toString());
            }

            @Override
            public void onFailure(Call call, IOException e) {
                recordResult(e.toString());
            }
        });
    }

    private synchronized void recordResult(String failure) {
        completedCalls.incrementAndGet();
        if (!failure.isEmpty()) {
            failures.add(failure);
        }
    }

    @Test
    void noCallFailsWhileThreeAreKilled() {
        String seed = "gossip://127.0.0.1:" + ServerProcess.freePort();
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        try (Rollcall caller = Rollcall.connect(seed + "?port=" + seed.replaceFirst(".*:", ""))) {
            DiscoveredService orders = caller.service("orders");
            start(seed);
            orders.awaitInstances(PROCESSES, AWAIT_TIMEOUT);
            scheduler.scheduleAtFixedRate(() -> call(caller), 0, 1_000 / CALLS_PER_SECOND, TimeUnit.MILLISECONDS);
            await().atMost(AWAIT_TIMEOUT).until(() -> completedCalls.get() > 2 * CALLS_PER_SECOND);

            processes.subList(0, 3).forEach(ChildProcess::kill);

            await().atMost(AWAIT_TIMEOUT).until(() -> orders.instances().size() == PROCESSES - 3);
            int initialCount = completedCalls.get();
            await().atMost(AWAIT_TIMEOUT).until(() -> completedCalls.get() > initialCount + CALLS_PER_SECOND);
            scheduler.shutdown();
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> scheduler.isTerminated() && completedCalls.get() == startedCalls.get());
        } finally {
            scheduler.shutdownNow();
        }
        assertThat(failures).as("of %s calls", completedCalls).isEmpty();
    }
}
