package io.rollcall.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * The queue of updates that still have to be gossiped. Each update is sent several times. The update with the fewest
 * transmissions so far is sent first. If two updates have equally many transmissions, the newer update is sent first.
 * This class is not thread-safe.
 */
final class Broadcasts {
    /**
     * The maximum queue size. If the queue overflows, the update that has been sent most often is dropped. Members that
     * missed the update catch up in the periodic state exchange.
     */
    private static final int MAX_SIZE = Membership.MAX_MEMBERS;

    private final TreeSet<Update> queue = new TreeSet<>(Comparator.comparingInt(Update::sent)
            .thenComparing(Comparator.comparingLong(Update::number).reversed()));
    private final Map<String, Update> bySubject = new HashMap<>();
    private long numbers;

    // Records compare arrays by identity, which is harmless here because the array is never compared.
    @SuppressWarnings("ArrayRecordComponent")
    private record Update(String subject, byte[] message, int sent, long number) {}

    /** Queues {@code message}, replacing any queued update about {@code subject}. */
    void add(String subject, byte[] message) {
        Update update = new Update(subject, message, 0, numbers++);
        Update before = bySubject.put(subject, update);
        if (before != null) {
            queue.remove(before);
        }
        queue.add(update);
        if (queue.size() > MAX_SIZE) {
            bySubject.remove(Objects.requireNonNull(queue.pollLast()).subject);
        }
    }

    /** Returns whether an update about {@code subject} is still queued. */
    boolean has(String subject) {
        return bySubject.containsKey(subject);
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Adds queued updates to a packet.
     *
     * @param room the number of free bytes in the packet
     * @param transmissions the number of transmissions after which an update is removed from the queue
     */
    void addTo(List<byte[]> packet, int room, int transmissions) {
        List<Update> taken = new ArrayList<>();
        int left = room;
        for (Iterator<Update> all = queue.iterator(); all.hasNext() && left > 0 && !Packets.isFull(packet); ) {
            Update update = all.next();
            int length = Packets.MESSAGE_HEAD + update.message.length;
            if (length <= left) {
                left -= length;
                packet.add(update.message);
                taken.add(update);
                all.remove();
            }
        }
        for (Update update : taken) {
            if (update.sent + 1 < transmissions) {
                Update again = new Update(update.subject, update.message, update.sent + 1, update.number);
                queue.add(again);
                bySubject.put(update.subject, again);
            } else {
                bySubject.remove(update.subject);
            }
        }
    }
}
