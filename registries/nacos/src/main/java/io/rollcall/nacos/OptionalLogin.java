package io.rollcall.nacos;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets requests continue without a token after a rejected login, as the official client does. By default, Nacos needs
 * no login, but still rejects an unknown user. Only the next request shows whether the login was needed.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. A race costs at most one additional login or denied request.
 */
final class OptionalLogin {
    private static final Logger LOG = LoggerFactory.getLogger(OptionalLogin.class);

    /** How long a server that needs a login gets no further request without a token. */
    private static final Duration ANONYMOUS_RETRY_INTERVAL = Duration.ofSeconds(30);

    private final TimeSource clock;
    private final Runnable login;
    private final AtomicBoolean anonymousAccessSeen = new AtomicBoolean();
    private volatile @Nullable RegistryException rejection;
    private volatile boolean skipsLogin;
    private volatile long nextAnonymousAttemptNanos;

    /**
     * Creates an instance that has not logged in yet.
     *
     * @param login logs in if necessary, and throws a {@link RegistryException} if the login fails
     */
    OptionalLogin(TimeSource clock, Runnable login) {
        this.clock = clock;
        this.login = login;
        this.nextAnonymousAttemptNanos = clock.nanoTime();
    }

    /**
     * Logs in if necessary. A rejected login is repeated only after a failed request.
     *
     * @throws RegistryException if the server is unavailable, or rejects a login that it is known to need
     */
    void await() {
        if (skipsLogin) {
            return;
        }
        try {
            login.run();
            rejection = null;
        } catch (RegistryException e) {
            if (e.kind() != Kind.UNAUTHORIZED || clock.nanoTime() - nextAnonymousAttemptNanos < 0) {
                throw e;
            }
            rejection = e;
            skipsLogin = true;
        }
    }

    boolean isRejected() {
        return rejection != null;
    }

    /** Records a response of the client API. The admin API can need a login even if the client API does not. */
    void recordResponse(NacosResponse response) {
        RegistryException loginError = rejection;
        if (loginError == null || anonymousAccessSeen.get()) {
            return;
        }
        if (response.kind() == Kind.UNAUTHORIZED) {
            nextAnonymousAttemptNanos = clock.nanoTime() + ANONYMOUS_RETRY_INTERVAL.toNanos();
        } else if (response.isSuccessful() && anonymousAccessSeen.compareAndSet(false, true)) {
            LOG.warn(
                    "Nacos accepts requests without a login, so Rollcall continues without a token. {}",
                    loginError.getMessage());
        }
    }

    /** Lets the next request log in again, because a 404 or 500 during an outage looks like a rejected login. */
    void onOutage() {
        if (!anonymousAccessSeen.get()) {
            skipsLogin = false;
        }
    }

    /** Lets the next request log in again. Returns the error of a rejected login, or else {@code denial}. */
    RegistryException onDenial(RegistryException denial) {
        skipsLogin = false;
        RegistryException loginError = rejection;
        return loginError == null ? denial : loginError;
    }
}
