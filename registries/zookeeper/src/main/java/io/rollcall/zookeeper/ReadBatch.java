package io.rollcall.zookeeper;

import io.rollcall.registry.internal.json.Untrusted;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/** Batches node reads into as few requests as ZooKeeper permits. This class is not thread-safe. */
final class ReadBatch {
    /**
     * The maximum size of a batch in bytes, including the expected node data. ZooKeeper accepts requests of up to 1 MB.
     * The actual response can exceed the batch size if nodes are larger than expected.
     */
    private static final int MAX_BATCH_BYTES = 1 << 19;

    /**
     * The assumed size of a node that has not been read yet. The value limits how many such nodes fit into one batch.
     * The response then fits into the client's buffer, even if every node has the maximum size of 1 MB.
     */
    static final int UNKNOWN = MAX_BATCH_BYTES / (Untrusted.MAX_BODY >> 20);

    private final Function<List<Op>, List<OpResult>> request;
    private final List<Op> waiting = new ArrayList<>();
    private final List<OpResult> results = new ArrayList<>();
    private int bytes;

    /**
     * Creates an empty batch.
     *
     * @param request a function that executes several reads and returns the results in the same order
     */
    ReadBatch(Function<List<Op>, List<OpResult>> request) {
        this.request = request;
    }

    /**
     * Adds a read, first sending the current batch if the batch is full.
     *
     * @param size the expected size of the node data in bytes, or {@link #UNKNOWN}
     */
    void add(Op read, int size) {
        int more = read.getPath().length() + size;
        if (bytes + more > MAX_BATCH_BYTES) {
            send();
        }
        waiting.add(read);
        bytes += more;
    }

    /** Sends any pending reads, and returns all results in the order of the reads. */
    List<OpResult> results() {
        send();
        return results;
    }

    private void send() {
        if (!waiting.isEmpty()) {
            results.addAll(request.apply(List.copyOf(waiting)));
            waiting.clear();
            bytes = 0;
        }
    }
}
