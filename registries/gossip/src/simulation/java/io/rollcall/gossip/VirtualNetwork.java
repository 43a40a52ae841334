package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.Message;
import io.rollcall.model.ServiceInstance;
import io.rollcall.random.Randomness;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network that runs the real protocol code on virtual time. Every packet is encoded and parsed. This class
 * is not thread-safe.
 */
final class VirtualNetwork {
    private static final Duration LATENCY = Duration.ofMillis(1);
    private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(10);
    /** The largest cluster whose state exchanges are encoded. The state of a larger cluster can take a megabyte. */
    private static final int MAX_ENCODED_MEMBERS = 200;

    private final Agenda time = new Agenda();
    private final Map<InetSocketAddress, Node> nodes = new HashMap<>();
    private final Randomness randomness;
    private final GossipTiming timing;
    private final List<String> keys;
    private double lossRate;
    private BiPredicate<Node, Node> isCut = (from, to) -> false;
    private long bytes;

    VirtualNetwork(long seed, GossipTiming timing, String... keys) {
        this.randomness = Randomness.seeded(seed);
        this.timing = timing;
        this.keys = List.of(keys);
    }

    /**
     * A status change that one member observed for another member.
     *
     * @param time the virtual time in nanoseconds
     */
    record Change(String member, long incarnation, Status status, long time) {
        @Override
        public String toString() {
            return member + " " + status;
        }
    }

    /** A simulated member with its own address and sockets. */
    final class Node implements Wire {
        final String name;
        final InetSocketAddress address;
        private final int number;
        final Gossip gossip;
        final List<Change> changes = new ArrayList<>();
        private final Streams streams;
        private @Nullable InetSocketAddress unsupportedAddress;
        private int failures;
        private boolean isKilled;
        private long pauseEndNanos = time.now();
        private long slowdownEndNanos = time.now();

        private Node(String name, int number, Roster roster) {
            this.name = name;
            this.number = number;
            this.address = address(number);
            Keyring keyring = new Keyring(keys);
            this.streams = new Streams(keyring);
            this.gossip = new Gossip(new Gossip.Parts(
                    self(name, address),
                    roster,
                    timing,
                    this,
                    randomness,
                    keyring,
                    address(1)::equals,
                    member -> changes.add(new Change(member.name(), member.incarnation(), member.status(), time.now())),
                    () -> {}));
        }

        @Override
        public long nanoTime() {
            return time.now();
        }

        /** Schedules a task. If the process is paused, the task runs late. */
        private void run(long delay, Runnable task) {
            time.add(delay, () -> {
                long remainingNanos = pauseEndNanos - time.now();
                if (remainingNanos > 0) {
                    run(remainingNanos, task);
                } else if (!isKilled) {
                    try {
                        task.run();
                    } catch (UnsupportedAddressTypeException e) { // The real event loop also survives a failed task.
                        failures++;
                    }
                }
            });
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            run(delay.toNanos(), task);
        }

        /** Returns the remaining delay for the messages of this member, in nanoseconds. */
        private long messageDelayNanos() {
            return Math.max(0, slowdownEndNanos - time.now());
        }

        @Override
        public void send(InetSocketAddress recipient, byte[] packet) {
            if (recipient.equals(unsupportedAddress)) {
                throw new UnsupportedAddressTypeException();
            }
            bytes += packet.length;
            Node receiver = nodes.get(recipient);
            if (receiver != null && !isCut.test(this, receiver) && randomness.nextDouble() >= lossRate) {
                receiver.run(messageDelayNanos() + LATENCY.toNanos(), () -> receiver.receive(address, packet));
            }
        }

        private void receive(InetSocketAddress sender, byte[] packet) {
            if (messageDelayNanos() > 0) {
                run(messageDelayNanos(), () -> gossip.receive(sender, packet));
            } else {
                gossip.receive(sender, packet);
            }
        }

        @Override
        public void request(InetSocketAddress recipient, Message message, Consumer<@Nullable Message> callback) {
            Node receiver = nodes.get(recipient);
            if (receiver == null
                    || receiver.isKilled
                    || receiver.pauseEndNanos > time.now()
                    || messageDelayNanos() + receiver.messageDelayNanos() > 0
                    || isCut.test(this, receiver)
                    || isCut.test(receiver, this)) {
                schedule(STREAM_TIMEOUT, () -> callback.accept(null));
                return;
            }
            Message request = receiver.encodeAndDecode(message);
            receiver.schedule(LATENCY, () -> {
                Message reply = receiver.gossip.handleRequest(request);
                schedule(LATENCY, () -> callback.accept(reply == null ? null : encodeAndDecode(reply)));
            });
        }

        private Message encodeAndDecode(Message message) {
            return nodes.size() > MAX_ENCODED_MEMBERS ? message : streams.read(ByteBuffer.wrap(streams.write(message)));
        }

        /** Returns the names of the members that this member considers live, including itself. */
        List<String> liveMembers() {
            return gossip.members().all().stream()
                    .filter(Member::isLive)
                    .map(Member::name)
                    .sorted()
                    .toList();
        }

        /** Returns the latest known metadata of {@code member} in hexadecimal. */
        String metadataOf(String member) {
            Member state = gossip.members().get(member);
            return state == null ? "" : HexFormat.of().formatHex(state.aliveMessage().meta());
        }

        /** Returns how many times this member observed another member change to {@code status}. */
        long countChanges(Status status) {
            return changes.stream().filter(change -> change.status() == status).count();
        }

        void kill() {
            isKilled = true;
        }

        /** Makes every send to {@code other} throw, as sending to an IPv6 address does on a host without IPv6. */
        void failSendsTo(Node other) {
            unsupportedAddress = other.address;
        }

        /** Returns the number of tasks that failed because a send threw an exception. */
        int failures() {
            return failures;
        }

        /** Pauses the process for the given duration. */
        void pause(Duration duration) {
            pauseEndNanos = time.now() + duration.toNanos();
        }

        /** Delays all messages to and from this member for the given duration. Its timers keep running. */
        void slowDown(Duration duration) {
            slowdownEndNanos = time.now() + duration.toNanos();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Alive self(String name, InetSocketAddress address) {
        ServiceInstance instance = ServiceInstance.named("order-service")
                .id(name)
                .host(address.getAddress().getHostAddress())
                .port(8080)
                .version("1.4.0")
                .build();
        return new Alive(1, name, address, Tags.write(List.of(instance), address), Alive.VERSIONS);
    }

    private static InetSocketAddress address(int number) {
        try {
            byte[] ip = {10, (byte) (number >> 16), (byte) (number >> 8), (byte) number};
            return new InetSocketAddress(InetAddress.getByAddress(ip), 7946);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Starts a member that joins through the first member. The first member joins through the second member. */
    Node start(String name) {
        Node node = startAlone(name, nodes.size() + 1);
        join(node);
        return node;
    }

    private Node startAlone(String name, int number) {
        Node node = new Node(name, number, new Roster());
        nodes.put(node.address, node);
        node.gossip.start();
        return node;
    }

    private void join(Node node) {
        if (nodes.size() > 1) {
            node.gossip.join(address(node.number == 1 ? 2 : 1));
        }
    }

    /** Kills a member, and starts a new process with its name and address. */
    Node restart(Node node) {
        Node newNode = restartAlone(node);
        join(newNode);
        return newNode;
    }

    /** Kills a member, and starts a new process with the same name and address that does not join the cluster. */
    Node restartAlone(Node node) {
        node.kill();
        return startAlone(node.name, node.number);
    }

    /** Starts members sequentially, and waits until all members know each other. */
    List<Node> startFleet(int size) {
        List<Node> fleet = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            fleet.add(start("m%03d".formatted(i)));
            advance(Duration.ofMillis(20));
        }
        advance(Duration.ofSeconds(30));
        return fleet;
    }

    /** Creates a cluster whose members already know each other. */
    List<Node> createCluster(int size) {
        Roster roster = new Roster();
        Map<String, Integer> indexByName = new HashMap<>();
        for (int i = 1; i <= size; i++) {
            indexByName.put("m" + i, roster.size());
            roster.put(Member.alive(self("m" + i, address(i)), time.now()));
        }
        List<Node> fleet = new ArrayList<>();
        for (int i = 1; i <= size; i++) {
            Node node = new Node("m" + i, i, new SharedRoster(roster, indexByName));
            nodes.put(node.address, node);
            fleet.add(node);
        }
        fleet.forEach(node -> node.gossip.startPeriodicTasks());
        return fleet;
    }

    void advance(Duration duration) {
        time.advance(duration.toNanos());
    }

    /** Returns the virtual time in nanoseconds. */
    long now() {
        return time.now();
    }

    /** Advances the time until {@code condition} holds, and returns the elapsed time. */
    Duration advanceUntil(Duration timeout, BooleanSupplier condition) {
        long startNanos = now();
        while (!condition.getAsBoolean()) {
            if (now() - startNanos > timeout.toNanos()) {
                throw new AssertionError("not within " + timeout);
            }
            advance(Duration.ofMillis(100));
        }
        return Duration.ofNanos(now() - startNanos);
    }

    /** Drops the given fraction of all packets. */
    void setLossRate(double fraction) {
        lossRate = fraction;
    }

    /** Blocks all traffic between the pairs of members that match {@code isCut}. */
    void partition(BiPredicate<Node, Node> isCut) {
        this.isCut = isCut;
    }

    /** Returns the total size of all packets sent so far, in bytes. */
    long bytes() {
        return bytes;
    }
}
