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

    private final TreeSet<Update> queue = new TreeSet<>(Comparator.comparingInt(Update::sendCount)
            .thenComparing(Comparator.comparingLong(Update::sequence).reversed()));
    private final Map<String, Update> bySubject = new HashMap<>();
    private long nextSequence;

    // Records compare arrays by identity, which is harmless here because the array is never compared.
    @SuppressWarnings("ArrayRecordComponent")
    private record Update(String subject, byte[] message, int sendCount, long sequence) {}

    /** Queues {@code message}, replacing any queued update about {@code subject}. */
    void add(String subject, byte[] message) {
        Update update = new Update(subject, message, 0, nextSequence++);
        Update previousUpdate = bySubject.put(subject, update);
        if (previousUpdate != null) {
            queue.remove(previousUpdate);
        }
        queue.add(update);
        if (queue.size() > MAX_SIZE) {
            bySubject.remove(Objects.requireNonNull(queue.pollLast()).subject);
        }
    }

    /** Returns whether an update about {@code subject} is still queued. */
    boolean contains(String subject) {
        return bySubject.containsKey(subject);
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Adds queued updates to a packet.
     *
     * @param freeBytes the number of free bytes in the packet
     * @param maxTransmissions the number of transmissions after which an update is removed from the queue
     */
    void addTo(List<byte[]> packet, int freeBytes, int maxTransmissions) {
        List<Update> sentUpdates = new ArrayList<>();
        int remainingBytes = freeBytes;
        for (Iterator<Update> iterator = queue.iterator();
                iterator.hasNext() && remainingBytes > 0 && !Packets.isFull(packet); ) {
            Update update = iterator.next();
            int length = Packets.MESSAGE_HEADER_BYTES + update.message.length;
            if (length <= remainingBytes) {
                remainingBytes -= length;
                packet.add(update.message);
                sentUpdates.add(update);
                iterator.remove();
            }
        }
        for (Update update : sentUpdates) {
            if (update.sendCount + 1 < maxTransmissions) {
                Update requeuedUpdate =
                        new Update(update.subject, update.message, update.sendCount + 1, update.sequence);
                queue.add(requeuedUpdate);
                bySubject.put(update.subject, requeuedUpdate);
            } else {
                bySubject.remove(update.subject);
            }
        }
    }
}
