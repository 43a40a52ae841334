package io.rollcall.gossip;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.SharedThreads;
import io.rollcall.testing.VirtualScheduler;
import io.rollcall.testing.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which peers a member saves in its peers file. */
class SavedPeersTest {
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);

    private final List<LocalMember> members = new ArrayList<>();
    private final int seedPort = ServerProcess.freePort();

    @AfterEach
    void close() {
        members.forEach(LocalMember::close);
    }

    @Test
    @Tag("extended")
    void savesOnlyPeerEveryTime(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("peers");
        VirtualScheduler saveTimer = new VirtualScheduler();
        startMember("port=" + seedPort, new VirtualScheduler());
        LocalMember member = startMember("peers=" + UrlPaths.encoded(file), saveTimer);

        // A random draw, as in pickRandomPeers, would miss the peer in 1 of 64 saves.
        for (int i = 0; i < 1_000; i++) {
            saveTimer.advance(SAVE_INTERVAL);
            awaitQueuedTasks(member);

            assertThat(file).hasContent("127.0.0.1 " + seedPort);
            Files.delete(file);
        }
    }

    /** Starts a member that joins and saves its peers, but sends no probes that could time out. */
    private LocalMember startMember(String options, VirtualScheduler saveTimer) throws IOException {
        VirtualScheduler stoppedTimer = new VirtualScheduler();
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long period, TimeUnit unit) {
                if (delay == 0) {
                    task.run();
                }
                boolean isSave = unit.toNanos(delay) == SAVE_INTERVAL.toNanos();
                return (isSave ? saveTimer : stoppedTimer).schedule(task, delay, unit);
            }
        };
        LocalMember member = LocalMember.start(
                GossipUrl.of(URI.create("gossip://127.0.0.1:" + seedPort + "?" + options)),
                BackendContext.builder(stoppedTimer, AWAIT_TIMEOUT)
                        .threads(new SharedThreads(timer, Runnable::run))
                        .build());
        members.add(member);
        assertThat(member.joinResult()).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(true);
        return member;
    }

    private static void awaitQueuedTasks(LocalMember member) {
        assertThat(member.call(() -> true)).succeedsWithin(AWAIT_TIMEOUT);
    }
}
