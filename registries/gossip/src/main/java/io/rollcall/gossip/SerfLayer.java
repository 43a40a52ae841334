package io.rollcall.gossip;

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
import org.msgpack.value.ArrayValue;
import org.msgpack.value.MapValue;
import org.msgpack.value.NumberValue;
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
    private static final int NO_BROADCAST_FLAG = 2;

    private static final int MAX_VALUES = 1_000_000;
    private static final int MAX_SEEN_MESSAGES = 1_000;
    private static final long MAX_CLOCK_JUMP = 1L << 40;

    private final String name;
    private final Keyring keys;
    private final Broadcasts broadcasts;
    private final BiConsumer<InetSocketAddress, List<PacketMessage>> sender;
    private final Runnable onKeysChange;
    private final Map<String, Intent> intents = new RecentlyUsed<>(Membership.MAX_MEMBERS);
    private final Set<UUID> seenMessages = Collections.newSetFromMap(new RecentlyUsed<>(MAX_SEEN_MESSAGES));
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
            Runnable onKeysChange) {
        this.name = name;
        this.keys = keys;
        this.broadcasts = broadcasts;
        this.sender = sender;
        this.onKeysChange = onKeysChange;
    }

    /** Announces to the cluster that this member is joining or leaving. */
    void announce(boolean leaves) {
        clock++;
        isLeaving = leaves;
        recordIntent(name, clock, leaves);
        broadcast("intent of " + name, encodeIntent(leaves ? LEAVE : JOIN, name, clock));
    }

    static byte[] encodeIntent(int type, String member, long time) {
        return Struct.message(type).with("LTime", time).with("Node", member).encode();
    }

    private void broadcast(String subject, byte[] content) {
        broadcasts.add(subject, new User(content).encode());
    }

    /**
     * Records a join or leave announcement, and returns whether it is new. An announcement with an implausibly high
     * Lamport time is ignored. If it were accepted, all later announcements of that member would look outdated.
     */
    private boolean recordIntent(String member, long time, boolean leaves) {
        Intent previousIntent = intents.get(member);
        if (time - clock > MAX_CLOCK_JUMP || (previousIntent != null && time <= previousIntent.time)) {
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
                    broadcast("intent of " + member, content);
                    refuteForcedLeave();
                }
            }
            case EVENT -> forwardIfNew(content);
            case QUERY -> {
                Struct query = Struct.read(in);
                boolean isNew = (query.number("Flags") & NO_BROADCAST_FLAG) == 0
                        ? forwardIfNew(content)
                        : seenMessages.add(UUID.nameUUIDFromBytes(content));
                if (isNew) {
                    respondToQuery(query);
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
        Intent localIntent = intents.get(name);
        if (!isLeaving && localIntent != null && localIntent.leaves) {
            announce(false);
        }
    }

    private boolean forwardIfNew(byte[] content) {
        UUID id = UUID.nameUUIDFromBytes(content);
        if (seenMessages.add(id)) {
            broadcast(id.toString(), content);
            return true;
        }
        return false;
    }

    private void respondToQuery(Struct query) {
        String operation = query.text("Name");
        if (!operation.startsWith("_serf_") || !operation.contains("-key")) {
            return;
        }
        String message = "";
        try {
            byte[] payload = query.bytes("Payload", Packets.MAX_LENGTH);
            applyKeyOperation(operation, payload);
        } catch (RuntimeException e) {
            message = String.valueOf(e.getMessage());
        }
        List<String> installedKeys = keys.keys();
        byte[] result = Struct.message(KEY_RESPONSE)
                .with("Keys", installedKeys)
                .with("Message", message)
                .with("PrimaryKey", installedKeys.isEmpty() ? "" : installedKeys.get(0))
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

    private void applyKeyOperation(String operation, byte[] payload) {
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
        onKeysChange.run();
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
        List<String> leavingMembers = new ArrayList<>();
        intents.forEach((member, intent) -> {
            times.put(member, intent.time);
            if (intent.leaves) {
                leavingMembers.add(member);
            }
        });
        return Struct.message(STATE)
                .with("LTime", clock)
                .with("LeftMembers", leavingMembers)
                .with("StatusLTimes", times)
                .encode();
    }

    void merge(byte[] state) {
        if (state.length == 0 || state[0] != STATE) {
            return; // The sender has no Serf layer.
        }
        ByteBuffer in = ByteBuffer.wrap(state, 1, state.length - 1);
        Struct struct = Struct.read(in, MAX_VALUES);
        Set<String> leftMembers = new HashSet<>();
        if (struct.fields().get("LeftMembers") instanceof ArrayValue names) {
            names.forEach(element -> leftMembers.add(Values.toText(element)));
        }
        if (struct.fields().get("StatusLTimes") instanceof MapValue times) {
            Struct.of(times).fields().forEach((member, time) -> {
                if (time instanceof NumberValue number) {
                    recordIntent(member, number.toLong(), leftMembers.contains(member));
                }
            });
        }
        refuteForcedLeave();
    }
}
