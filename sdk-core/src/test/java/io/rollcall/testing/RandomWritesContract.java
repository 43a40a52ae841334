package io.rollcall.testing;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a real registry shows what the application last said, after random changes, failovers, lost responses and
 * delayed requests. Every backend that supports registration extends this class.
 *
 * <p>The SDK runs on virtual time, so a lease passes in a moment and a busy machine cannot delay a heartbeat. The
 * server runs on real time and expires nothing during a run. If an instance is missing, the SDK has therefore deleted
 * it.
 *
 * <p>A failure prints its seed and its steps. {@code -Drollcall.fuzz.seed=N} draws other seeds for the slow test.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("process")
public abstract class RandomWritesContract {
    private static final int NIGHTLY_SEEDS = 50;

    /** JUnit's pool adds a thread for each run that waits, and ZooKeeper allows only 60 connections per host. */
    private final Semaphore concurrentRuns = new Semaphore(4);

    /** For subclasses. */
    protected RandomWritesContract() {}

    /** Returns the URL of endpoint 0, which the SDK prefers, or of endpoint 1. The URL sets the {@link #ttl}. */
    protected abstract URI url(int endpoint);

    /** Returns how many requests a heartbeat may cost if nothing changes. */
    protected abstract int requestsPerHeartbeat();

    /** Returns the TTL that the registry grants, which spans three heartbeats. */
    protected Duration ttl() {
        return Duration.ofSeconds(60);
    }

    /** Returns whether the backend uses HTTP. Other clients reconnect on real time, so their sockets are left alone. */
    protected boolean usesHttp() {
        return true;
    }

    /** Stops an instance's traffic at endpoint 0, as an operator would. Returns false if there are no overrides. */
    protected boolean override(ServiceInstance instance) {
        return false;
    }

    /** Returns how the registry lists {@code instance} after {@link #override}. */
    protected ServiceInstance withOverride(ServiceInstance instance) {
        return instance.toBuilder().status(InstanceStatus.DRAINING).build();
    }

    /** Expires the entry that an instance has left at an unreachable endpoint, if endpoints have separate entries. */
    protected void expireFormerEntry(int endpoint, ServiceInstance instance) {}

    static LongStream fewSeeds() {
        return LongStream.rangeClosed(1, 4);
    }

    static LongStream newSeeds() {
        long first = NIGHTLY_SEEDS * Long.getLong("rollcall.fuzz.seed", 1);
        return LongStream.range(first, first + NIGHTLY_SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    @Execution(ExecutionMode.CONCURRENT)
    void convergesToLastWrite(long seed) throws IOException {
        concurrentRuns.acquireUninterruptibly();
        try (RandomWrites writes = new RandomWrites(this, seed)) {
            writes.run();
        } finally {
            concurrentRuns.release();
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("newSeeds")
    @Execution(ExecutionMode.CONCURRENT)
    @Tag("slow")
    void convergesToLastWriteWithNewSeeds(long seed) throws IOException {
        convergesToLastWrite(seed);
    }
}
