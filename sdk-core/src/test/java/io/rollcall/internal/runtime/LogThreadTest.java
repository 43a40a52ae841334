package io.rollcall.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.loadbalancer.internal.concurrent.DaemonThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogThreadTest {
    private final LogThread log = new LogThread(DaemonThreads.newFactory("log-test"));
    private final List<Integer> writtenLines = new CopyOnWriteArrayList<>();

    @Test
    void keepsOldestLinesInOrderWhileLogIsBlockedAndExitsAfterClose() throws Exception {
        CompletableFuture<Thread> writerThread = new CompletableFuture<>();
        CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
        log.execute(() -> {
            writerThread.complete(Thread.currentThread());
            unblocked.join();
        });
        Thread thread = writerThread.get(1, TimeUnit.MINUTES);

        IntStream.range(0, 2 * LogThread.MAX_WAITING_LINES).forEach(line -> log.execute(() -> writtenLines.add(line)));
        unblocked.complete(true);
        log.close();
        thread.join(TimeUnit.MINUTES.toMillis(1));

        assertThat(thread.isAlive()).isFalse();
        assertThat(writtenLines)
                .isEqualTo(
                        IntStream.range(0, LogThread.MAX_WAITING_LINES).boxed().toList());
    }

    @Test
    void dropsLinesAfterClose() {
        log.close();

        log.execute(() -> writtenLines.add(1));

        assertThat(writtenLines).isEmpty();
    }
}
