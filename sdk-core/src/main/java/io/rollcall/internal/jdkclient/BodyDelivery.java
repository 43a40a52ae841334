package io.rollcall.internal.jdkclient;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Flow;
import okhttp3.Call;
import okio.BufferedSource;

/**
 * Delivers a response body to its subscriber, with backpressure.
 *
 * <p><em>Concurrency:</em> one thread reads the body and waits while there is no demand. Any thread may request or
 * cancel. The mutable state is guarded by this object's monitor.
 */
final class BodyDelivery implements Flow.Subscription {
    private static final int CHUNK = 16 * 1024;

    private final BufferedSource source;
    private final BodySubscriber<?> subscriber;
    private final Call call;
    private long demand;
    private boolean ended;
    private boolean invalid;

    /**
     * Creates a subscription.
     *
     * @param call is cancelled together with the subscription, to unblock a pending read
     */
    BodyDelivery(BufferedSource source, BodySubscriber<?> subscriber, Call call) {
        this.source = source;
        this.subscriber = subscriber;
        this.call = call;
    }

    /** Delivers the body, and returns when it is complete or the subscriber has cancelled. */
    void run() {
        subscriber.onSubscribe(this);
        try {
            deliver();
        } catch (IOException e) {
            if (!isCancelled()) {
                subscriber.onError(JdkFailures.of(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            subscriber.onError(new IOException("The thread that reads the body was interrupted.", e));
        }
    }

    private void deliver() throws IOException, InterruptedException {
        byte[] chunk = new byte[CHUNK];
        while (awaitDemand()) {
            int read = source.read(chunk);
            if (read < 0) {
                subscriber.onComplete();
                return;
            }
            byte[] bytes = Arrays.copyOf(chunk, read);
            subscriber.onNext(List.of(ByteBuffer.wrap(bytes).asReadOnlyBuffer()));
        }
        if (isInvalid()) {
            subscriber.onError(new IllegalArgumentException("request: 0 or less (expected: > 0)"));
        }
    }

    /** Waits for demand. Returns false if the subscriber has cancelled. */
    private synchronized boolean awaitDemand() throws InterruptedException {
        while (demand == 0 && !ended) {
            wait();
        }
        if (demand > 0 && demand < Long.MAX_VALUE) {
            demand--;
        }
        return !ended;
    }

    private synchronized boolean isCancelled() {
        return ended;
    }

    private synchronized boolean isInvalid() {
        return invalid;
    }

    @Override
    public synchronized void request(long n) {
        if (n <= 0) {
            invalid = true;
            ended = true;
        } else {
            demand = demand + n < 0 ? Long.MAX_VALUE : demand + n;
        }
        notifyAll();
    }

    @Override
    public void cancel() {
        synchronized (this) {
            ended = true;
            notifyAll();
        }
        call.cancel();
    }
}
