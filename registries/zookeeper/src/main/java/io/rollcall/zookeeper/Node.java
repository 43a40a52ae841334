package io.rollcall.zookeeper;

import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The node of an instance as it was read.
 *
 * @param id its name
 * @param data empty if it has none, or is not there to be read
 * @param version rises with each change of it; negative if it is missing or hidden
 * @param owner the session that it ends with
 * @param zxid the transaction that wrote it last; negative if it is missing or hidden
 */
record Node(String id, byte[] data, int version, long owner, long zxid) {
    private static final byte[] NO_DATA = new byte[0];
    private static final int MISSING = -1;
    private static final int HIDDEN = -2;

    static Node of(String id, byte @Nullable [] data, Stat stat) {
        return new Node(
                id, data == null ? NO_DATA : data, stat.getVersion(), stat.getEphemeralOwner(), stat.getMzxid());
    }

    /** The result of reading it. It may be missing, or hidden by its own ACL. */
    static Node of(String id, OpResult read) {
        return read instanceof OpResult.GetDataResult found
                ? of(id, found.getData(), found.getStat())
                : ((OpResult.ErrorResult) read).getErr() == Code.NOAUTH.intValue() ? hidden(id) : missing(id);
    }

    static Node missing(String id) {
        return new Node(id, NO_DATA, MISSING, 0, MISSING);
    }

    /** One that this user may not read. */
    static Node hidden(String id) {
        return new Node(id, NO_DATA, HIDDEN, 0, HIDDEN);
    }

    boolean isMissing() {
        return version == MISSING;
    }

    boolean isHidden() {
        return version == HIDDEN;
    }
}
