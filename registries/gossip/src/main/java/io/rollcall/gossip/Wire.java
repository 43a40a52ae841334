package io.rollcall.gossip;

import io.rollcall.gossip.Messages.Message;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock, scheduler and transport of a member. Production code uses sockets, and tests use a virtual network. One
 * thread makes all calls and runs all callbacks, so the protocol code needs no locks.
 */
interface Wire {
    /** Returns the monotonic time in nanoseconds. */
    long nanoTime();

    void schedule(Duration delay, Runnable task);

    /** Runs {@code task} periodically. The task keeps running even if one run throws an exception. */
    default void repeat(Supplier<Duration> period, Runnable task) {
        schedule(period.get(), () -> {
            repeat(period, task);
            task.run();
        });
    }

    /** Sends a packet without a delivery guarantee. */
    void send(InetSocketAddress recipient, byte[] packet);

    /** Sends a message over a stream. The callback receives the response, or null after a failure or timeout. */
    void request(InetSocketAddress recipient, Message message, Consumer<@Nullable Message> callback);
}
