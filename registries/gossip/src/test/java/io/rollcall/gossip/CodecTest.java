package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.gossip.Messages.Accusation;
import io.rollcall.gossip.Messages.Ack;
import io.rollcall.gossip.Messages.Alive;
import io.rollcall.gossip.Messages.ErrorResponse;
import io.rollcall.gossip.Messages.IndirectPing;
import io.rollcall.gossip.Messages.MemberState;
import io.rollcall.gossip.Messages.Nack;
import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.gossip.Messages.Ping;
import io.rollcall.gossip.Messages.PushPull;
import io.rollcall.gossip.Messages.User;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the encoding and parsing of memberlist's packets and streams. */
class CodecTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";
    private static final String OTHER_KEY = "ZmVkY2JhOTg3NjU0MzIxMA==";
    private static final InetSocketAddress ADDRESS = new InetSocketAddress("10.0.0.1", 7946);
    private static final InetSocketAddress IPV6_ADDRESS = new InetSocketAddress("2001:db8::7", 7947);
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);

    private static Alive alive(int number) {
        return new Alive(
                number, "node-" + number, number % 2 == 0 ? ADDRESS : IPV6_ADDRESS, new byte[] {7}, Alive.VERSIONS);
    }

    private static List<PacketMessage> messages() {
        return List.of(
                new Ping(1, "b", ADDRESS, "a"),
                new IndirectPing(1L << 31, IPV6_ADDRESS, "b", true, ADDRESS, "a"),
                new Ack(3),
                new Nack(4),
                new Accusation(Status.SUSPECT, 5, "b", "a"),
                new Accusation(Status.DEAD, 300, "b", "b"));
    }

    private static List<PacketMessage> read(Packets packets, byte[] packet) {
        return packets.read(packet).stream().map(Messages::decode).toList();
    }

    private static Stream<Keyring> keyrings() {
        return Stream.of(new Keyring(List.of()), new Keyring(List.of(KEY, OTHER_KEY)));
    }

    @ParameterizedTest
    @MethodSource("keyrings")
    void messagesOfAPacketArriveInTheirOrder(Keyring keys) {
        Packets packets = new Packets(keys);

        List<PacketMessage> decodedMessages = read(
                packets,
                packets.write(messages().stream().map(PacketMessage::encode).toList()));

        assertThat(decodedMessages).isEqualTo(messages());
    }

    @Test
    void checkedAndCompressedPacketIsRead() {
        byte[] compressedBytes = Struct.message(9)
                .with("Algo", 0)
                .with("Buf", Lzw.compress(new Accusation(Status.SUSPECT, 5, "b", "a").encode()))
                .encode();
        java.util.zip.CRC32 crc = new java.util.zip.CRC32();
        crc.update(compressedBytes);
        byte[] packet = ByteBuffer.allocate(5 + compressedBytes.length)
                .put((byte) 12)
                .putInt((int) crc.getValue())
                .put(compressedBytes)
                .array();
        Packets packets = new Packets(new Keyring(List.of()));

        assertThat(read(packets, packet)).containsExactly(new Accusation(Status.SUSPECT, 5, "b", "a"));
        packet[packet.length - 1] ^= 1;
        assertThatThrownBy(() -> read(packets, packet)).hasMessage("packet: damaged");
    }

    @ParameterizedTest
    @MethodSource("keyrings")
    void readsStateOnlyWhenComplete(Keyring keys) {
        Streams streams = new Streams(keys);
        List<MemberState> members = Stream.iterate(1, i -> i + 1)
                .limit(200)
                .map(i -> new MemberState(alive(i), Status.BY_NUMBER.get(i % 4)))
                .toList();
        byte[] bytes = streams.write(new PushPull(true, members, "state".getBytes(UTF_8)));

        for (int length = 0; length < bytes.length; length += 1 + length / 4) {
            ByteBuffer prefix = ByteBuffer.wrap(bytes, 0, length);
            assertThatThrownBy(() -> streams.read(prefix)).isInstanceOf(BufferUnderflowException.class);
        }
        PushPull state = (PushPull) streams.read(ByteBuffer.wrap(bytes));

        assertThat(state.join()).isTrue();
        assertThat(state.userState()).asString(UTF_8).isEqualTo("state");
        assertThat(state.members())
                .usingRecursiveFieldByFieldElementComparator()
                .isEqualTo(members);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 255, 4_000, 300_000})
    void compressionRoundTrips(int length) {
        Random random = new Random(SEED);
        for (int letters : new int[] {1, 2, 20, 256}) {
            byte[] data = new byte[length];
            for (int i = 0; i < length; i++) {
                data[i] = (byte) random.nextInt(letters);
            }

            assertThat(Lzw.decompress(Lzw.compress(data), length)).isEqualTo(data);
        }
    }

    /** Serf and memberlist cannot read the types str8 and bin of the new specification. */
    @ParameterizedTest
    @CsvSource({"31, bf", "32, da0020", "255, da00ff", "65536, db00010000"})
    void writesStringsAndBytesInOldFormat(int length, String header) {
        String encoding = "07" + header + "61".repeat(length);

        assertThat(HexFormat.of().formatHex(Values.write(7, "a".repeat(length))))
                .isEqualTo(encoding);
        assertThat(HexFormat.of().formatHex(Values.write(7, "a".repeat(length).getBytes(UTF_8))))
                .isEqualTo(encoding);
    }

    /** Each input is a struct with the single field "a". */
    @ParameterizedTest
    @CsvSource({"81a161a1ff", "81a161d901ff", "81a161c401ff", "81c40161a1ff"})
    void readsBytesOfEitherSpecificationUnchanged(String input) {
        ByteBuffer in = ByteBuffer.wrap(HexFormat.of().parseHex(input + "00"));

        assertThat(Struct.read(in).bytes("a", 1)).containsExactly(0xff);
        assertThat(in.remaining()).isEqualTo(1);
    }

    /** If the declared size were allocated, the test would fail with an OutOfMemoryError. */
    @ParameterizedTest
    @ValueSource(strings = {"db7fffffff", "c67fffffff", "dd7fffffff", "df3fffffff", "81a161dd7fffffff00"})
    void doesNotAllocateDeclaredSize(String input) {
        assertThatThrownBy(() -> Struct.read(ByteBuffer.wrap(HexFormat.of().parseHex(input))))
                .isInstanceOf(BufferUnderflowException.class);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "too many values, 81a1619a00000000000000000000",
        "too deep, 81a161919191919191919100",
        "longer than 2 GB, 81a161db80000000",
        "an extension, 81a161d6ff00000000",
        "an unused type, 81a161c1",
        "a number as a key, 810100",
        "not a map, 90"
    })
    void rejectsInvalidStruct(String description, String input) {
        assertThatThrownBy(() -> Struct.read(ByteBuffer.wrap(HexFormat.of().parseHex(input)), 12))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void limitsDecompressedSize() {
        byte[] compressedBytes = Lzw.compress(new byte[10_000_000]);

        assertThat(compressedBytes).hasSizeLessThan(20_000);
        assertThatThrownBy(() -> Lzw.decompress(compressedBytes, 1 << 16)).hasMessageContaining("longer than 65536");
    }

    @Test
    void rejectsPacketsWithoutKeyAndReplays() {
        byte[] plaintext = new Ack(1).encode();
        Packets receiver = new Packets(new Keyring(List.of(OTHER_KEY, KEY)));
        byte[] packet = new Packets(new Keyring(List.of(KEY))).write(List.of(plaintext));

        assertThat(read(receiver, packet)).containsExactly(new Ack(1));
        assertThatThrownBy(() -> read(receiver, packet)).hasMessageContaining("received before");
        assertThatThrownBy(() -> read(receiver, plaintext)).hasMessageContaining("not encrypted");
        assertThatThrownBy(() -> new Packets(new Keyring(List.of(OTHER_KEY)))
                        .read(new Packets(new Keyring(List.of(KEY))).write(List.of(plaintext))))
                .hasMessageContaining("none of the 1 keys");
    }

    @Test
    void rotatesKeys() {
        Keyring keys = new Keyring(List.of(KEY));

        keys.install(OTHER_KEY);
        assertThatThrownBy(() -> keys.remove(KEY)).hasMessageContaining("in use");
        keys.use(OTHER_KEY);
        keys.remove(KEY);

        assertThat(keys.keys()).containsExactly(OTHER_KEY);
        assertThatThrownBy(() -> keys.install("c2hvcnQ=")).hasMessageContaining("expected: 16, 24 or 32 bytes");
    }

    @Test
    void sanitizesErrorResponse() {
        byte[] error = Struct.message(13).with("Error", "not now\n\u2028WARN").encode();

        assertThat(new Streams(new Keyring(List.of())).read(ByteBuffer.wrap(error)))
                .isEqualTo(new ErrorResponse("not now WARN"));
    }

    /** Each input is a valid packet with a few bytes changed, removed or repeated. */
    @ParameterizedTest
    @ValueSource(ints = 10_000)
    void rejectsCorruptPacketsCleanly(int count) {
        Packets packets = new Packets(new Keyring(List.of()));
        Streams streams = new Streams(new Keyring(List.of()));
        Random random = new Random(SEED);
        List<byte[]> validPackets = Stream.concat(
                        messages().stream().map(PacketMessage::encode),
                        Stream.of(
                                packets.write(messages().stream()
                                        .map(PacketMessage::encode)
                                        .toList()),
                                alive(1).encode(),
                                new User(new byte[] {1, 2}).encode(),
                                streams.write(new PushPull(
                                        false, List.of(new MemberState(alive(2), Status.DEAD)), new byte[3])),
                                Struct.message(9)
                                        .with("Algo", 0)
                                        .with("Buf", Lzw.compress(alive(3).encode()))
                                        .encode()))
                .toList();
        int readCount = 0;
        for (int i = 0; i < count; i++) {
            byte[] packet = corrupt(validPackets.get(random.nextInt(validPackets.size())), random);
            try {
                if (i % 8 == 0) {
                    streams.read(ByteBuffer.wrap(packet));
                } else {
                    read(packets, packet);
                }
                readCount++;
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                // Most damaged packets are rejected.
            } catch (RuntimeException | Error e) {
                throw new AssertionError(
                        "-Drollcall.fuzz.seed=" + SEED + ": " + HexFormat.of().formatHex(packet), e);
            }
        }
        assertThat(readCount).isBetween(count / 100, count / 2);
    }

    @Test
    @Tag("extended")
    void rejectsMillionCorruptPacketsCleanly() {
        rejectsCorruptPacketsCleanly(1_000_000);
    }

    private static byte[] corrupt(byte[] packet, Random random) {
        byte[] copy = Arrays.copyOf(packet, random.nextInt(4) == 0 ? random.nextInt(packet.length + 9) : packet.length);
        for (int changes = 1 + random.nextInt(4); changes > 0 && copy.length > 0; changes--) {
            int index = random.nextInt(copy.length);
            copy[index] = random.nextBoolean() ? (byte) random.nextInt() : copy[random.nextInt(copy.length)];
        }
        return copy;
    }
}
