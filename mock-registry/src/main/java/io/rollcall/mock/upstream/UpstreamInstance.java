package io.rollcall.mock.upstream;

import io.rollcall.mock.instance.RegisteredStatus;
import java.net.URI;
import java.time.Duration;

/**
 * A stub HTTP server that is registered as an instance. Implementations are thread-safe.
 *
 * @since 0.1
 */
public interface UpstreamInstance {

    /** Returns the ID of this instance in the registry. */
    String id();

    /** Returns the base URL of this instance. */
    URI uri();

    /** Returns how many requests this instance has received. */
    long requests();

    /** Sets the status and body of subsequent responses. See {@link io.rollcall.mock.UpstreamBuilder#respond}. */
    void respond(int status, String body);

    /** Sets the delay of subsequent responses. */
    void latency(Duration duration);

    /** Sets the status of this instance in the registry. The instance continues to serve requests. */
    void status(RegisteredStatus status);

    /**
     * Simulates a crash, like {@code kill -9}. The instance closes its port and connections, and stops renewing its
     * lease. Subsequent calls have no effect.
     */
    void kill();

    /** Deregisters this instance and then stops its server. */
    void stop();
}
