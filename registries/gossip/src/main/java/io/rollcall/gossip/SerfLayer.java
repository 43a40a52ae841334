package io.rollcall.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.gossip.Messages.PacketMessage;
import io.rollcall.gossip.Messages.User;
import io.rollcall.registry.internal.view.RecentlyUsed;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the Serf protocol that Serf agents expect from every member. This class tracks Serf's join and leave
 * announcements (intents), so that a graceful leave is not reported as a failure. A Lamport clock orders the intents.
 * This class also applies key changes from {@code serf keys}, and forwards other events and queries. This class is not
 * thread-safe.
 */
final class SerfLayer {
    private static final Logger LOG = LoggerFactory.getLogger(SerfLayer.class);

    private static final int LEAVE = 0;
    static final int JOIN = 1;
    private static final int STATE = 2;
    private static final int EVENT = 3;
    private static final int QUERY = 4;
    private static final int RESPONSE = 5;
    private static final int KEY_REQUEST = 7;
    private static final int KEY_RESPONSE = 8;
    private static final int NOT_PASSED_ON = 2;

    private static final int MAX_VALUES = 1_000_000;
    private static final int REMEMBERED = 1_000;
    private static final long MAX_CLOCK_JUMP = 1L << 40;

    private final String name;
    private final Keyring keys;
    private final Broadcasts broadcasts;
    private final BiConsumer<InetSocketAddress, List<PacketMessage>> sender;
    private final Runnable keysChanged;
    private final Map<String, Intent> intents = new RecentlyUsed<>(Membership.MAX_MEMBERS);
    private final Set<UUID> passedOn = Collections.newSetFromMap(new RecentlyUsed<>(REMEMBERED));
    private long clock = 1;
    private boolean isLeaving;

    /**
     * The latest join or leave announcement of a member, with its Lamport time. Serf calls such an announcement an
     * intent.
     */
    private record Intent(long time, boolean leaves) {}

    SerfLayer(
            String name,
            Keyring keys,
            Broadcasts broadcasts,
            BiConsumer<InetSocketAddress, List<PacketMessage>> sender,
            Runnable keysChanged) {
        this.name = name;
        this.keys = keys;
        this.broadcasts = broadcasts;
        this.sender = sender;
        this.keysChanged = keysChanged;
    }

    /** Announces to the cluster that this member is joining or leaving. */
    void announce(boolean leaves) {
        clock++;
        isLeaving = leaves;
        recordIntent(name, clock, leaves);
        spread("intent of " + name, intent(leaves ? LEAVE : JOIN, name, clock));
    }

    static byte[] intent(int type, String member, long time) {
        return Struct.message(type).with("LTime", time).with("Node", member).encode();
    }

    private void spread(String subject, byte[] content) {
        broadcasts.add(subject, new User(content).encode());
    }

    /**
     * Records a join or leave announcement, and returns whether it is new. An announcement with an implausibly high
     * Lamport time is ignored. If it were accepted, all later announcements of that member would look outdated.
     */
    private boolean recordIntent(String member, long time, boolean leaves) {
        Intent before = intents.get(member);
        if (time - clock > MAX_CLOCK_JUMP || (before != null && time <= before.time)) {
            return false;
        }
        clock = Math.max(clock, time);
        intents.put(member, new Intent(time, leaves));
        return true;
    }

    void receive(byte[] content) {
        ByteBuffer in = ByteBuffer.wrap(content);
        int type = in.get();
        switch (type) {
            case LEAVE, JOIN -> {
                Struct intent = Struct.read(in);
                String member = intent.text("Node");
                if (recordIntent(member, intent.time("LTime"), type == LEAVE)) {
                    spread("intent of " + member, content);
                    refuteForcedLeave();
                }
            }
            case EVENT -> passOn(content);
            case QUERY -> {
                Struct query = Struct.read(in);
                boolean isNew = (query.number("Flags") & NOT_PASSED_ON) == 0
                        ? passOn(content)
                        : passedOn.add(UUID.nameUUIDFromBytes(content));
                if (isNew) {
                    answer(query);
                }
            }
            default -> {} // Only Serf agents handle other types.
        }
    }

    /**
     * Announces that this member is still in the cluster, if {@code serf force-leave} has wrongly reported it as
     * leaving.
     */
    private void refuteForcedLeave() {
        Intent own = intents.get(name);
        if (!isLeaving && own != null && own.leaves) {
            announce(false);
        }
    }

    private boolean passOn(byte[] content) {
        UUID id = UUID.nameUUIDFromBytes(content);
        if (passedOn.add(id)) {
            spread(id.toString(), content);
            return true;
        }
        return false;
    }

    private void answer(Struct query) {
        String operation = query.text("Name");
        if (!operation.startsWith("_serf_") || !operation.contains("-key")) {
            return;
        }
        String message = "";
        try {
            byte[] payload = query.bytes("Payload", Packets.MAX_LENGTH);
            change(operation, payload);
        } catch (RuntimeException e) {
            message = String.valueOf(e.getMessage());
        }
        List<String> all = keys.keys();
        byte[] result = Struct.message(KEY_RESPONSE)
                .with("Keys", all)
                .with("Message", message)
                .with("PrimaryKey", all.isEmpty() ? "" : all.get(0))
                .with("Result", message.isEmpty())
                .encode();
        byte[] response = Struct.message(RESPONSE)
                .with("From", name)
                .with("ID", query.number("ID"))
                .with("LTime", query.time("LTime"))
                .with("Payload", result)
                .encode();
        sender.accept(query.address("Addr", "Port"), List.of(new User(response)));
    }

    private void change(String operation, byte[] payload) {
        if (keys.isEmpty()) {
            throw new IllegalStateException("this member has no keys, but either all members or none must have keys");
        }
        if (operation.equals("_serf_list-keys")) {
            return;
        }
        ByteBuffer in = ByteBuffer.wrap(payload);
        if (in.get() != KEY_REQUEST) {
            throw new IllegalArgumentException("payload: no key");
        }
        String key = Base64.getEncoder().encodeToString(Struct.read(in).bytes("Key", 32));
        switch (operation) {
            case "_serf_install-key" -> keys.install(key);
            case "_serf_use-key" -> keys.use(key);
            case "_serf_remove-key" -> keys.remove(key);
            default -> throw new IllegalArgumentException(operation + ": unknown");
        }
        LOG.info("gossip: applied {} from a Serf query", operation.substring("_serf_".length()));
        keysChanged.run();
    }

    /**
     * Returns the Serf state for a state exchange.
     *
     * @param isKnown a predicate that tells whether a member is known. The join and leave announcements of unknown
     *     members are discarded
     */
    byte[] state(Predicate<String> isKnown) {
        intents.keySet().removeIf(isKnown.negate());
        Map<String, Long> times = new HashMap<>();
        List<String> leaving = new ArrayList<>();
        intents.forEach((member, intent) -> {
            times.put(member, intent.time);
            if (intent.leaves) {
                leaving.add(member);
            }
        });
        return Struct.message(STATE)
                .with("LTime", clock)
                .with("LeftMembers", leaving)
                .with("StatusLTimes", times)
                .encode();
    }

    void merge(byte[] state) {
        if (state.length == 0 || state[0] != STATE) {
            return; // The sender has no Serf layer.
        }
        ByteBuffer in = ByteBuffer.wrap(state, 1, state.length - 1);
        Struct all = Struct.read(in, MAX_VALUES);
        Set<String> left = new HashSet<>();
        if (all.fields().get("LeftMembers") instanceof List<?> names) {
            names.forEach(each -> left.add(each instanceof byte[] text ? new String(text, UTF_8) : ""));
        }
        if (all.fields().get("StatusLTimes") instanceof Map<?, ?> times) {
            times.forEach((member, time) -> {
                if (time instanceof Long number) {
                    recordIntent((String) member, number, left.contains(member));
                }
            });
        }
        refuteForcedLeave();
    }
}
