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
 * The queue of updates that still have to be gossiped. The least transmitted updates are sent first, and newer updates
 * win ties. This class is not thread-safe.
 */
final class Broadcasts {
    /**
     * The queue size limit. On overflow, the most transmitted update is dropped, and the periodic state exchange
     * repairs any loss.
     */
    private static final int MOST = Membership.MOST;

    private final TreeSet<News> queue = new TreeSet<>(Comparator.comparingInt(News::sent)
            .thenComparing(Comparator.comparingLong(News::number).reversed()));
    private final Map<String, News> bySubject = new HashMap<>();
    private long numbers;

    @SuppressWarnings("ArrayRecordComponent") // The array is never compared.
    private record News(String subject, byte[] message, int sent, long number) {}

    /** Queues {@code message}, replacing any queued update about {@code subject}. */
    void add(String subject, byte[] message) {
        News news = new News(subject, message, 0, numbers++);
        News before = bySubject.put(subject, news);
        if (before != null) {
            queue.remove(before);
        }
        queue.add(news);
        if (queue.size() > MOST) {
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
        List<News> taken = new ArrayList<>();
        int left = room;
        for (Iterator<News> all = queue.iterator(); all.hasNext() && left > 0 && !Packets.isFull(packet); ) {
            News news = all.next();
            int length = Packets.MESSAGE_HEAD + news.message.length;
            if (length <= left) {
                left -= length;
                packet.add(news.message);
                taken.add(news);
                all.remove();
            }
        }
        for (News news : taken) {
            if (news.sent + 1 < transmissions) {
                News again = new News(news.subject, news.message, news.sent + 1, news.number);
                queue.add(again);
                bySubject.put(news.subject, again);
            } else {
                bySubject.remove(news.subject);
            }
        }
    }
}
