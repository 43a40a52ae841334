package io.rollcall.gossip;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** The messages of memberlist's protocol version 5. The arrays in the messages must not be modified. */
@SuppressWarnings("ArrayRecordComponent") // Only Alive messages are compared, and hasSameContent compares their bytes.
final class Messages {
    static final int PING = 0;
    static final int INDIRECT_PING = 1;
    static final int ACK = 2;
    static final int SUSPECT = 3;
    static final int ALIVE = 4;
    static final int DEAD = 5;
    static final int USER = 8;
    static final int NACK = 11;

    /** The maximum size of a member's metadata in bytes, as defined by memberlist. */
    static final int MAX_META = 512;

    private Messages() {}

    /** A protocol message. */
    sealed interface Message {}

    /** A message that fits into a UDP packet. */
    sealed interface PacketMessage extends Message {
        byte[] encode();
    }

    /**
     * A direct probe of {@code node}. The {@link Ack} is sent to {@code source}, or to the packet's sender if the port
     * of {@code source} is 0.
     */
    record Ping(long seqNo, String node, InetSocketAddress source, String sourceNode) implements PacketMessage {
        @Override
        public byte[] encode() {
            return Struct.message(PING)
                    .with("Node", node)
                    .with("SeqNo", seqNo)
                    .with("SourceAddr", ip(source))
                    .with("SourceNode", sourceNode)
                    .with("SourcePort", source.getPort())
                    .encode();
        }
    }

    /**
     * A request to ping {@code node} and forward its {@link Ack}. If {@code nack} is true, a timeout is reported with a
     * {@link Nack}.
     */
    record IndirectPing(
            long seqNo,
            InetSocketAddress target,
            String node,
            boolean nack,
            InetSocketAddress source,
            String sourceNode)
            implements PacketMessage {
        @Override
        public byte[] encode() {
            return Struct.message(INDIRECT_PING)
                    .with("Nack", nack)
                    .with("Node", node)
                    .with("Port", target.getPort())
                    .with("SeqNo", seqNo)
                    .with("SourceAddr", ip(source))
                    .with("SourceNode", sourceNode)
                    .with("SourcePort", source.getPort())
                    .with("Target", ip(target))
                    .encode();
        }
    }

    record Ack(long seqNo) implements PacketMessage {
        @Override
        public byte[] encode() {
            return Struct.message(ACK).with("SeqNo", seqNo).encode();
        }
    }

    record Nack(long seqNo) implements PacketMessage {
        @Override
        public byte[] encode() {
            return Struct.message(NACK).with("SeqNo", seqNo).encode();
        }
    }

    /**
     * A report by {@code accuser} that {@code node} is suspect or dead. A member that reports itself as dead has left
     * gracefully.
     *
     * @param status {@link Status#SUSPECT} or {@link Status#DEAD}
     */
    record Accusation(Status status, long incarnation, String node, String accuser) implements PacketMessage {
        @Override
        public byte[] encode() {
            return Struct.message(status == Status.DEAD ? DEAD : SUSPECT)
                    .with("From", accuser)
                    .with("Incarnation", incarnation)
                    .with("Node", node)
                    .encode();
        }
    }

    /** A member's announcement of its address and metadata. */
    record Alive(long incarnation, String node, InetSocketAddress address, byte[] meta, byte[] versions)
            implements PacketMessage {
        /**
         * The version numbers that a member with Serf protocol 4 announces. If one member announces different numbers,
         * the state exchange can fail for all members.
         */
        static final byte[] VERSIONS = {1, 5, 2, 2, 5, 4};

        @Override
        public byte[] encode() {
            return struct(ALIVE, "Node").encode();
        }

        /**
         * Returns an encoder for this message.
         *
         * @param nameField the name of the field that holds the member name
         */
        Struct.Encoder struct(int type, String nameField) {
            return Struct.message(type)
                    .with("Addr", ip(address))
                    .with("Incarnation", incarnation)
                    .with("Meta", meta)
                    .with(nameField, node)
                    .with("Port", address.getPort())
                    .with("Vsn", versions);
        }

        /**
         * Returns a copy of this message with another incarnation number, which is the version of the member's state.
         */
        Alive withIncarnation(long newIncarnation) {
            return newIncarnation == incarnation ? this : new Alive(newIncarnation, node, address, meta, versions);
        }

        boolean hasSameContent(Alive other) {
            return address.equals(other.address)
                    && Arrays.equals(meta, other.meta)
                    && Arrays.equals(versions, other.versions);
        }
    }

    /** An opaque payload for the Serf layer. */
    record User(byte[] content) implements PacketMessage {
        @Override
        public byte[] encode() {
            return ByteBuffer.allocate(1 + content.length)
                    .put((byte) USER)
                    .put(content)
                    .array();
        }
    }

    /** The state of one member in a {@link PushPull} message. */
    record MemberState(Alive member, Status status) {}

    /** A full state exchange over TCP. The receiver responds with its own state. */
    record PushPull(boolean join, List<MemberState> members, byte[] userState) implements Message {}

    /** An error response over TCP. */
    record ErrorResponse(String reason) implements Message {}

    /** Decodes one message from a packet. */
    static PacketMessage decode(ByteBuffer in) {
        int type = in.get() & 0xff;
        if (type == USER) {
            byte[] content = new byte[in.remaining()];
            in.get(content);
            return new User(content);
        }
        Struct struct = Struct.read(in);
        return switch (type) {
            case PING -> decodePing(struct);
            case INDIRECT_PING ->
                new IndirectPing(
                        struct.number("SeqNo"),
                        struct.address("Target", "Port"),
                        struct.text("Node"),
                        struct.flag("Nack"),
                        source(struct),
                        struct.text("SourceNode"));
            case ACK -> new Ack(struct.number("SeqNo"));
            case NACK -> new Nack(struct.number("SeqNo"));
            case SUSPECT, DEAD ->
                new Accusation(
                        type == DEAD ? Status.DEAD : Status.SUSPECT,
                        struct.number("Incarnation"),
                        struct.text("Node"),
                        struct.text("From"));
            case ALIVE -> decodeAlive(struct, "Node");
            default -> throw new IllegalArgumentException("message: unknown type " + type);
        };
    }

    static Ping decodePing(Struct struct) {
        return new Ping(struct.number("SeqNo"), struct.text("Node"), source(struct), struct.text("SourceNode"));
    }

    static Alive decodeAlive(Struct struct, String name) {
        byte[] versions = struct.bytes("Vsn", 6);
        return new Alive(
                struct.number("Incarnation"),
                struct.text(name),
                struct.address("Addr", "Port"),
                struct.bytes("Meta", MAX_META),
                Arrays.equals(versions, Alive.VERSIONS) ? Alive.VERSIONS : versions);
    }

    private static InetSocketAddress source(Struct struct) {
        return struct.bytes("SourceAddr", 16).length == 0
                ? new InetSocketAddress(0)
                : struct.address("SourceAddr", "SourcePort");
    }

    private static byte[] ip(InetSocketAddress address) {
        return address.getAddress().getAddress();
    }
}
