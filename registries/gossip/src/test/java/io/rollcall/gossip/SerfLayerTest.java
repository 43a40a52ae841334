package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.msgpack.value.Value;

class SerfLayerTest {
    private static final int LEAVE = 0;

    private final SerfLayer layer =
            new SerfLayer("a", new Keyring(List.of()), new Broadcasts(), (recipient, messages) -> {}, () -> {});

    private List<String> leavingMembers() {
        byte[] state = layer.state(Set.of("a", "b")::contains);
        Value names = Struct.read(ByteBuffer.wrap(state, 1, state.length - 1))
                .fields()
                .get("LeftMembers");
        return Objects.requireNonNull(names).asArrayValue().list().stream()
                .map(Values::toText)
                .toList();
    }

    @Test
    void refutesForcedLeave() {
        layer.receive(Struct.message(LEAVE).with("LTime", 100).with("Node", "a").encode());
        layer.receive(Struct.message(LEAVE).with("LTime", 100).with("Node", "b").encode());

        assertThat(leavingMembers()).containsExactly("b");
    }

    @Test
    void ignoresImplausiblyHighLamportTime() {
        layer.receive(
                Struct.message(LEAVE).with("LTime", 1L << 41).with("Node", "b").encode());

        assertThat(leavingMembers()).isEmpty();
    }

    /** While a member is leaving, a state exchange returns its own leave intent to it. */
    @Test
    void doesNotRefuteOwnLeaveIntent() {
        layer.announce(true);

        layer.merge(layer.state(Set.of("a")::contains));

        assertThat(leavingMembers()).containsExactly("a");
    }
}
