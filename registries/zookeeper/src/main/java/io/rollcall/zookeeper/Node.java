package io.rollcall.zookeeper;

import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the ZooKeeper node of an instance. A node is hidden if its ACL denies read access.
 *
 * @param id the node name
 * @param data the node data, which is empty if the node has no data or could not be read
 * @param version the data version, which is negative if the node is missing or hidden
 * @param owner the id of the session that owns the ephemeral node
 * @param zxid the id of the last transaction that modified the node, or a negative value if the node is missing or
 *     hidden
 */
record Node(String id, byte[] data, int version, long owner, long zxid) {
    private static final byte[] NO_DATA = new byte[0];
    private static final int MISSING = -1;
    private static final int HIDDEN = -2;

    static Node of(String id, byte @Nullable [] data, Stat stat) {
        return new Node(
                id, data == null ? NO_DATA : data, stat.getVersion(), stat.getEphemeralOwner(), stat.getMzxid());
    }

    /** Returns the node for a read result. The node may be missing, or hidden by its ACL. */
    static Node of(String id, OpResult result) {
        if (result instanceof OpResult.GetDataResult dataResult) {
            return of(id, dataResult.getData(), dataResult.getStat());
        }
        boolean isDenied = ((OpResult.ErrorResult) result).getErr() == Code.NOAUTH.intValue();
        return isDenied ? ofHidden(id) : ofMissing(id);
    }

    static Node ofMissing(String id) {
        return new Node(id, NO_DATA, MISSING, 0, MISSING);
    }

    /** Returns a placeholder for a node that this user has no permission to read. */
    static Node ofHidden(String id) {
        return new Node(id, NO_DATA, HIDDEN, 0, HIDDEN);
    }

    boolean isMissing() {
        return version == MISSING;
    }

    boolean isHidden() {
        return version == HIDDEN;
    }
}
