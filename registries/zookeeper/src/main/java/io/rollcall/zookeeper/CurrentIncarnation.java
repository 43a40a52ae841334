package io.rollcall.zookeeper;

import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Detects when the data in ZooKeeper has been lost or replaced, by checking whether the root node of the services was
 * recreated. Each data loss starts a new incarnation, which is the identifier that views carry.
 *
 * <p>A new incarnation starts as soon as the root node is missing. When the next registration recreates the root node,
 * the incarnation does not change again. Callers therefore keep the instances that have not registered again yet.
 *
 * <p>Responses may be processed out of order. A stale response never restores an earlier incarnation, because callers
 * would then discard all later views as outdated.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. All state is guarded by this object's monitor.
 */
final class CurrentIncarnation {
    private static final String MISSING = "";

    private long newest = Long.MIN_VALUE;
    private String id = "";
    /** The identity of the root node, or null before the first response. */
    private @Nullable String root;

    /**
     * Records a response, and returns the current incarnation. The response is ignored if a newer response has already
     * been recorded.
     *
     * @param revision the revision from before the request was sent
     * @param answer the state of the root node, which is empty if the node does not exist
     */
    synchronized String after(long revision, Stat answer) {
        if (revision > newest) {
            newest = revision;
            String now = answer.getCzxid() == 0
                    ? MISSING
                    : Long.toHexString(answer.getCzxid()) + "-" + Long.toHexString(answer.getCtime());
            if (!now.equals(root) && !MISSING.equals(root)) {
                id = now.equals(MISSING) ? Long.toHexString(revision) : now;
            }
            root = now;
        }
        return id;
    }
}
