package io.rollcall.zookeeper;

import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Detects when the data in ZooKeeper has been lost or replaced, by checking whether the root node of the services was
 * recreated. This class maintains an identifier, called the incarnation, that changes with each data loss. Every
 * service view contains this identifier.
 *
 * <p>The identifier changes as soon as the root node is missing. The identifier does not change a second time when the
 * next registration recreates the root node. Callers therefore see a single data loss, and keep the instances that have
 * not registered again yet.
 *
 * <p>Responses may be processed out of order. An outdated response never restores an earlier identifier. If it did,
 * callers would discard all later views as outdated.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. All state is guarded by this object's monitor.
 */
final class CurrentIncarnation {
    private static final String MISSING = "";

    private long latestRevision = Long.MIN_VALUE;
    private String id = "";
    /** The identity of the root node, or null before the first response. */
    private @Nullable String rootId;

    /**
     * Records a response, and returns the identifier that changes with each data loss. The response is ignored if a
     * newer response has already been recorded.
     *
     * @param revision the revision from before the request was sent
     * @param rootStat the state of the root node, which is empty if the node does not exist
     */
    synchronized String recordResponse(long revision, Stat rootStat) {
        if (revision > latestRevision) {
            latestRevision = revision;
            String newRootId = rootStat.getCzxid() == 0
                    ? MISSING
                    : Long.toHexString(rootStat.getCzxid()) + "-" + Long.toHexString(rootStat.getCtime());
            if (!newRootId.equals(rootId) && !MISSING.equals(rootId)) {
                id = newRootId.equals(MISSING) ? Long.toHexString(revision) : newRootId;
            }
            rootId = newRootId;
        }
        return id;
    }
}
