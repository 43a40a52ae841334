package io.rollcall.internal.okhttp.socket;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Call;
import okhttp3.EventListener;
import org.jspecify.annotations.Nullable;

/**
 * An instance's place in one partition of {@link ServicePools}, with room for a limited number of open HTTP/1.1 calls.
 * Further calls overflow into other partitions. Each instance counts its own calls, and a call takes the first share
 * that has room. It therefore never opens a connection while its instance has an idle one in an earlier partition.
 *
 * <p>A share has only the index of its pool, because the balancer that keeps it can outlive the service's pools. This
 * class is thread-safe.
 */
final class PartitionShare extends EventListener {
    /** A leaked response keeps its place in a share, so the overflow needs a limit. */
    private static final int MAX_OVERFLOWS = 32;

    private final int partitionIndex;
    private final int maxCalls;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicReference<@Nullable PartitionShare> overflow = new AtomicReference<>();

    PartitionShare(int partitionIndex, int maxCalls) {
        this.partitionIndex = partitionIndex;
        this.maxCalls = maxCalls;
    }

    int partitionIndex() {
        return partitionIndex;
    }

    /** Counts {@code call} until it ends, in the first share that has room, and returns that share. */
    PartitionShare enter(Call call) {
        PartitionShare share = this;
        for (int i = 0; i < MAX_OVERFLOWS && share.calls.get() >= maxCalls; i++) {
            share = share.overflow();
        }
        share.calls.incrementAndGet();
        call.addEventListener(share);
        return share;
    }

    private PartitionShare overflow() {
        PartitionShare share = overflow.get();
        if (share != null) {
            return share;
        }
        overflow.compareAndSet(null, new PartitionShare(partitionIndex + ServicePools.MAX_PARTITIONS, maxCalls));
        return overflow();
    }

    @Override
    public void callEnd(Call call) {
        calls.decrementAndGet();
    }

    @Override
    public void callFailed(Call call, IOException e) {
        calls.decrementAndGet();
    }
}
