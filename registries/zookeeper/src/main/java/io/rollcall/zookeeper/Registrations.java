package io.rollcall.zookeeper;

import static io.rollcall.registry.support.RegistryFailures.describeInstance;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/**
 * Registers, renews and deregisters instances in ZooKeeper. Each instance is an ephemeral node, which ZooKeeper deletes
 * when the session ends. Writes check the node version, so an older generation of an instance can never replace or
 * remove a newer generation.
 *
 * <p>This class keeps no state, so a reconnect never restores a deleted node. If a node still belongs to an earlier
 * session, the next heartbeat recreates the node in the current session.
 *
 * <p>This class is immutable.
 */
final class Registrations {
    private static final int MAX_ATTEMPTS = 5;
    private static final int HEARTBEATS_PER_TTL = 3;
    /**
     * The highest version that a recreated node is given. A recreated node normally gets the version of the deleted
     * node plus 1. Each increment costs one write operation, so above this limit the node starts again at version 0.
     * Either way, the new version differs from the old version.
     */
    private static final int MAX_FIRST_VERSION = 16;

    private static final byte[] NO_DATA = new byte[0];

    /** The ACL that is used with credentials. Only the creator may modify the node, and everyone may read it. */
    private static final List<ACL> PROTECTED_ACL = Stream.concat(
                    ZooDefs.Ids.CREATOR_ALL_ACL.stream(), ZooDefs.Ids.READ_ACL_UNSAFE.stream())
            .toList();

    private final Sessions sessions;
    private final ZookeeperUrl url;
    private final List<ACL> acl;

    Registrations(Sessions sessions, ZookeeperUrl url, boolean hasCredentials) {
        this.sessions = sessions;
        this.url = url;
        this.acl = hasCredentials ? PROTECTED_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE;
    }

    Lease register(ServiceInstance instance) {
        String operation = "registering " + describeInstance(instance);
        requireNoDubboEntry(operation, url.root() + "/" + instance.service());
        byte[] data = ZookeeperEntry.write(instance, url.isForCurator());
        Session session = updateNode(
                operation, instance, (owner, node, generation) -> operationsToWrite(owner, node, instance, data));
        Duration ttl = session.timeout();
        return new Lease(ttl, ttl.dividedBy(HEARTBEATS_PER_TTL));
    }

    /**
     * Fails if Dubbo has registered an application with the same name. If Rollcall added its own entry there, Dubbo
     * clients could not parse it and would fail for the entire application. Dubbo names its nodes {@code host:port},
     * whereas Rollcall's node names contain no colon.
     */
    private void requireNoDubboEntry(String operation, String parent) {
        String foreignId = read(operation, Op.getChildren(parent)) instanceof OpResult.GetChildrenResult children
                ? children.getChildren().stream()
                        .filter(id -> id.indexOf(':') >= 0)
                        .findAny()
                        .orElse(null)
                : null;
        if (foreignId != null
                && read(operation, Op.getData(parent + "/" + foreignId)) instanceof OpResult.GetDataResult entry
                && ZookeeperEntry.isDubboEntry(entry.getData())) {
            String reason = "Dubbo has an application of this name at " + parent + ", whose callers would fail";
            String advice = "In all applications with Rollcall, add ?prefix=/rollcall to the registry's URL.";
            throw sessions.failures().failed(Kind.INVALID, operation, reason, advice);
        }
    }

    /** Executes one read. The result is an error result if the node is missing or unreadable. */
    private OpResult read(String operation, Op op) {
        return sessions.await(operation, sessions.current(operation).read(List.of(op)))
                .get(0);
    }

    void renew(ServiceInstance instance) {
        String operation = "renewing " + describeInstance(instance);
        byte[] data = ZookeeperEntry.write(instance, url.isForCurator());
        updateNode(operation, instance, (session, node, generation) -> {
            if (generation < instance.generation()) {
                throw sessions.failures().failed(Kind.NOT_FOUND, operation, "the instance is not registered");
            }
            boolean isCurrent = node.owner() == session.id() && Arrays.equals(node.data(), data);
            return isCurrent ? List.of() : operationsToWrite(session, node, instance, data);
        });
    }

    void deregister(ServiceInstance instance) {
        updateNode(
                "deregistering " + describeInstance(instance),
                instance,
                (session, node, generation) ->
                        node.isMissing() ? List.of() : List.of(Op.delete(path(instance), node.version())));
    }

    /** A change to the node of an instance. */
    private interface Change {
        /**
         * Returns the operations to apply, or an empty list to leave the node unchanged.
         *
         * @param generation the generation in the node, or {@link Long#MIN_VALUE} for a missing or third-party node
         */
        List<Op> of(Session session, Node node, long generation);
    }

    /**
     * Reads the node and applies {@code change}, retrying on conflicts. Returns the session that applied the change.
     */
    private Session updateNode(String operation, ServiceInstance instance, Change change) {
        String parent = url.root() + "/" + instance.service();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Session session = sessions.current(operation);
            Node node = sessions.await(operation, session.read(parent, instance.id()));
            long generation = node.isMissing() ? Long.MIN_VALUE : ZookeeperEntry.generation(node.data());
            if (generation > instance.generation()) {
                throw sessions.failures().superseded(operation, generation, instance.generation());
            }
            List<Op> operations = change.of(session, node, generation);
            Code outcome = operations.isEmpty() ? Code.OK : sessions.await(operation, session.write(operations));
            if (outcome == Code.OK) {
                return session;
            }
            if (outcome == Code.NONODE && node.isMissing()) {
                createContainer(operation, session, parent);
            }
        }
        throw sessions.failures()
                .failed(
                        Kind.UNAVAILABLE,
                        operation,
                        "other processes keep changing the node",
                        "Give each instance its own id.");
    }

    /**
     * Creates a container node and any missing ancestors. ZooKeeper deletes a container after its last child is
     * deleted.
     */
    private void createContainer(String operation, Session session, String path) {
        List<Op> container = List.of(Op.create(path, NO_DATA, acl, CreateMode.CONTAINER));
        if (sessions.await(operation, session.write(container)) == Code.NONODE) {
            createContainer(operation, session, path.substring(0, path.lastIndexOf('/')));
            sessions.await(operation, session.write(container));
        }
    }

    private List<Op> operationsToWrite(Session session, Node node, ServiceInstance instance, byte[] data) {
        String path = path(instance);
        if (!node.isMissing() && node.owner() == session.id()) {
            return List.of(Op.setData(path, data, node.version()));
        }
        List<Op> operations = new ArrayList<>();
        if (!node.isMissing()) {
            operations.add(Op.delete(path, node.version()));
        }
        operations.add(Op.create(path, data, acl, CreateMode.EPHEMERAL));
        // A recreated node starts at version 0, which may equal the version of the deleted node. Another process could
        // then overwrite the new node with a conditional write meant for the deleted node. Raise the version to prevent
        // that.
        int firstVersion = node.version() < MAX_FIRST_VERSION ? node.version() + 1 : 0;
        for (int version = 0; version < firstVersion; version++) {
            operations.add(Op.setData(path, data, version));
        }
        return operations;
    }

    private String path(ServiceInstance instance) {
        return url.root() + "/" + describeInstance(instance);
    }
}
