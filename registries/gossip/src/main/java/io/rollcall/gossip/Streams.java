package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.gossip.Messages.ErrorResponse;
import io.rollcall.gossip.Messages.MemberState;
import io.rollcall.gossip.Messages.Message;
import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.gossip.Messages.PushPull;
import io.rollcall.gossip.Messages.User;
import io.rollcall.registry.internal.json.Untrusted;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes TCP messages. Each side of a connection sends one message. Not every message has a length prefix,
 * so the receiver tries to parse the message again whenever more data arrives.
 *
 * <p>This class is thread-safe.
 */
record Streams(Keyring keys) {
    /** The maximum size of a message, which matches memberlist's limit for the cluster state. */
    static final int MAX_LENGTH = 20 << 20;

    private static final int PUSH_PULL = 6;
    private static final int ENCRYPTED = 10;
    private static final int ERROR_RESPONSE = 13;
    /** The size of the encryption header, which holds the message type and the length. */
    private static final int HEADER_BYTES = 5;

    byte[] write(Message message) {
        byte[] rawBytes = encode(message);
        byte[] compressedBytes = Struct.message(Packets.COMPRESSED)
                .with("Algo", 0)
                .with("Buf", Lzw.compress(rawBytes))
                .encode();
        byte[] payload = compressedBytes.length < rawBytes.length ? compressedBytes : rawBytes;
        if (keys.isEmpty()) {
            return payload;
        }
        int length = Keyring.OVERHEAD + payload.length;
        byte[] header = ByteBuffer.allocate(HEADER_BYTES)
                .put((byte) ENCRYPTED)
                .putInt(length)
                .array();
        return ByteBuffer.allocate(HEADER_BYTES + length)
                .put(header)
                .put(keys.encrypt(payload, header))
                .array();
    }

    private static byte[] encode(Message message) {
        return switch (message) {
            case PushPull state -> encode(state);
            case User(byte[] content) -> {
                byte[] header = Struct.message(Messages.USER)
                        .with("UserMsgLen", content.length)
                        .encode();
                yield ByteBuffer.allocate(header.length + content.length)
                        .put(header)
                        .put(content)
                        .array();
            }
            case PacketMessage packet -> packet.encode();
            case ErrorResponse _ -> throw new IllegalArgumentException("only other implementations send errors");
        };
    }

    private static byte[] encode(PushPull state) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(Struct.message(PUSH_PULL)
                .with("Join", state.join())
                .with("Nodes", state.members().size())
                .with("UserStateLen", state.userState().length)
                .encode());
        for (MemberState memberState : state.members()) {
            byte[] struct = memberState
                    .member()
                    .struct(0, "Name")
                    .with("State", Status.BY_NUMBER.indexOf(memberState.status()))
                    .encode();
            out.write(struct, 1, struct.length - 1); // Member entries have no type byte.
        }
        out.writeBytes(state.userState());
        return out.toByteArray();
    }

    /**
     * Parses the bytes received so far.
     *
     * @throws BufferUnderflowException if the message is incomplete
     * @throws IllegalArgumentException if the message is malformed or is not encrypted with one of the keys
     */
    Message read(ByteBuffer buffer) {
        ByteBuffer in = keys.isEmpty() ? buffer : decrypt(buffer);
        if (Packets.peek(in) == Packets.COMPRESSED) {
            in = ByteBuffer.wrap(Packets.decompress(in, MAX_LENGTH));
        }
        return switch (Packets.peek(in)) {
            case PUSH_PULL -> readPushPull(in);
            case ERROR_RESPONSE ->
                new ErrorResponse(Untrusted.line(new String(readHeader(in).bytes("Error", 1 << 10), UTF_8)));
            case Messages.USER -> new User(readBytes(in, readHeader(in).number("UserMsgLen")));
            default -> Messages.decode(in);
        };
    }

    private ByteBuffer decrypt(ByteBuffer buffer) {
        byte[] header = new byte[HEADER_BYTES];
        if (Packets.peek(buffer) != ENCRYPTED) {
            throw new IllegalArgumentException("stream: not encrypted");
        }
        buffer.get(header);
        return ByteBuffer.wrap(
                keys.decrypt(readBytes(buffer, ByteBuffer.wrap(header).getInt(1)), header));
    }

    private static Struct readHeader(ByteBuffer in) {
        in.get();
        return Struct.read(in);
    }

    private static byte[] readBytes(ByteBuffer in, long length) {
        if (length < 0 || length > MAX_LENGTH) {
            throw new IllegalArgumentException("stream: " + length + " bytes (expected: <= " + MAX_LENGTH + ")");
        }
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return bytes;
    }

    private static PushPull readPushPull(ByteBuffer in) {
        Struct header = readHeader(in);
        List<MemberState> members = new ArrayList<>();
        for (long remainingCount = header.number("Nodes"); remainingCount > 0; remainingCount--) {
            Struct member = Struct.read(in);
            long status = member.number("State");
            if (status >= Status.BY_NUMBER.size()) {
                throw new IllegalArgumentException("State: " + status);
            }
            MemberState memberState =
                    new MemberState(Messages.decodeAlive(member, "Name"), Status.BY_NUMBER.get((int) status));
            if (members.size() < Membership.MAX_MEMBERS) {
                members.add(memberState);
            }
        }
        return new PushPull(header.flag("Join"), members, readBytes(in, header.number("UserStateLen")));
    }
}
