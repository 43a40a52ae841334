package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Message;
import io.rollcall.gossip.Messages.User;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.text.InstanceText;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.msgpack.value.ArrayValue;
import org.msgpack.value.RawValue;

/**
 * Fetches a member's instances over TCP if they do not fit into the member's tags. The tags then contain only a
 * revision, which is a hash of the instances. When the revision changes, this class fetches the instances again. This
 * class is not thread-safe.
 */
final class DetailsFetcher {
    /** The maximum total size of the instances of one process, in bytes. */
    static final int MAX_BYTES = 64 << 10;

    /** The type byte of the request and the response. Serf's own message types have lower values. */
    private static final byte MESSAGE_TYPE = 'R';

    static final int MAX_CONCURRENT_FETCHES = 32;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(3);

    private final Wire wire;
    private final BiConsumer<Member, List<Announcement>> onFetch;
    /** The last requested revision of each member. */
    private final Map<String, String> revisions = new HashMap<>();

    /**
     * The members whose instances must be fetched. A member that failed to respond goes to the end of the queue, so
     * that its retries do not delay other fetches.
     */
    private final Deque<Member> pendingMembers = new ArrayDeque<>();

    private final List<Runnable> waitingTasks = new ArrayList<>();
    private int runningFetches;

    /**
     * Creates a fetcher.
     *
     * @param onFetch the callback that receives the instances of a member
     */
    DetailsFetcher(Wire wire, BiConsumer<Member, List<Announcement>> onFetch) {
        this.wire = wire;
        this.onFetch = onFetch;
    }

    /** Encodes {@code instances} as the response to a details request. */
    static byte[] write(Collection<ServiceInstance> instances) {
        List<String> strings = new ArrayList<>();
        instances.forEach(instance -> {
            strings.add(instance.service());
            strings.add(InstanceText.of(instance));
        });
        return Values.write(MESSAGE_TYPE, strings);
    }

    /**
     * Returns a hash of the encoded instances.
     *
     * @throws IllegalArgumentException if the encoded instances are too large
     */
    static String revision(Collection<ServiceInstance> instances) {
        byte[] bytes = write(instances);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("the instances of this process take " + bytes.length
                    + " bytes (expected: at most " + MAX_BYTES + ", with their metadata)");
        }
        return hash(bytes);
    }

    private static String hash(byte[] bytes) {
        return UUID.nameUUIDFromBytes(bytes).toString().substring(0, 8);
    }

    static boolean isRequest(User message) {
        return message.content().length == 1 && message.content()[0] == MESSAGE_TYPE;
    }

    /** Fetches the instances of {@code member}, unless this revision has already been requested. */
    void fetch(Member member, String revision) {
        if (!revision.equals(revisions.put(member.name(), revision))) {
            pendingMembers.addFirst(member);
            startFetches();
        }
    }

    /**
     * Stops fetching the instances of a member. Call this method when the member has left, or when the member's tags
     * contain its instance again.
     */
    void cancelFetch(Member member) {
        revisions.remove(member.name());
    }

    /**
     * Runs {@code task} when all pending fetches have completed or failed, or after three seconds at the latest. The
     * timeout is needed for members that are reachable by UDP but not by TCP. Fetches from such members never succeed.
     */
    void runAfterFetches(Runnable task) {
        waitingTasks.add(task);
        wire.schedule(WAIT_TIMEOUT, () -> {
            if (waitingTasks.remove(task)) {
                task.run();
            }
        });
        startFetches();
    }

    private void startFetches() {
        while (runningFetches < MAX_CONCURRENT_FETCHES && !pendingMembers.isEmpty()) {
            Member member = pendingMembers.remove();
            String revision = revisions.get(member.name());
            if (revision != null) {
                runningFetches++;
                wire.request(
                        member.address(),
                        new User(new byte[] {MESSAGE_TYPE}),
                        response -> onResponse(member, revision, response));
            }
        }
        if (runningFetches == 0) {
            List<Runnable> tasks = List.copyOf(waitingTasks);
            waitingTasks.clear();
            tasks.forEach(Runnable::run);
        }
    }

    private void onResponse(Member member, String revision, @Nullable Message response) {
        runningFetches--;
        if (revision.equals(revisions.get(member.name()))) {
            List<Announcement> announcements = read(member, response);
            if (announcements != null) {
                onFetch.accept(member, announcements);
            }
            // The member may have changed since its tags were read. If it changes back, its tags show no change.
            if (announcements == null || !hasRevision(response, revision)) {
                wire.schedule(RETRY_DELAY, () -> {
                    if (revision.equals(revisions.get(member.name()))) {
                        pendingMembers.addLast(member);
                        startFetches();
                    }
                });
            }
        }
        startFetches();
    }

    private static boolean hasRevision(@Nullable Message response, String revision) {
        return response instanceof User user && hash(user.content()).equals(revision);
    }

    /** Parses a details response. Returns null if the response is missing or malformed. */
    private static @Nullable List<Announcement> read(Member member, @Nullable Message response) {
        if (!(response instanceof User user) || user.content().length < 2 || user.content().length > MAX_BYTES) {
            return null;
        }
        try {
            List<Announcement> announcements = new ArrayList<>();
            ByteBuffer list = ByteBuffer.wrap(user.content(), 1, user.content().length - 1);
            if (Values.read(list, MAX_BYTES) instanceof ArrayValue strings) {
                for (int i = 0; i + 1 < strings.size(); i += 2) {
                    if (strings.get(i) instanceof RawValue service && strings.get(i + 1) instanceof RawValue text) {
                        announcements.add(Announcement.of(Values.toText(service), Values.toText(text), member));
                    }
                }
            }
            return announcements;
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return null;
        }
    }
}
