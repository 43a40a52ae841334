package io.rollcall.registry.internal.http;

import io.rollcall.random.Randomness;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.Answers;
import io.rollcall.registry.support.Login;
import io.rollcall.registry.support.RegistryFailures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/**
 * The token that requests carry: the configured one, or one that the registry issues for a user and a password, and
 * that is renewed before it ends. For backends.
 *
 * <p>To check a password costs a server 100 ms of processor time, and after its restart a whole fleet may ask. So one
 * login runs at a time, on a thread of its own. A request waits for it as long as a request may take, and the next one
 * waits for the same login.
 *
 * <p><b>Concurrency.</b> Threadsafe. {@code running} is guarded by this object's monitor, under which nothing waits.
 */
public final class LoginToken {
    private static final String HEADER = "Authorization";
    private static final String OPERATION = "login";

    private final BackendContext context;
    private final Credentials credentials;
    private final RegistryFailures failures;
    private final String prefix;
    private final Duration fresh;
    private final Duration spread;
    private volatile @Nullable Issued issued;
    private @Nullable CompletableFuture<Void> running;

    /**
     * No token yet.
     *
     * @param prefix what the registry expects before the token in the header, such as {@code "Bearer "}
     * @param fresh for how long the registry refuses an issued token only because its user lacks the permission, so
     *     that another one would not help
     * @param spread each login but the first begins at random within this time, because a registry that has forgotten
     *     its tokens refuses them all at once
     */
    public LoginToken(
            BackendContext context, RegistryFailures failures, String prefix, Duration fresh, Duration spread) {
        this.context = context;
        this.credentials = context.credentials();
        this.failures = failures;
        this.prefix = prefix;
        this.fresh = fresh;
        this.spread = spread;
    }

    private record Issued(@Nullable String token, long nanos, long renewedAfterNanos) {}

    /**
     * Call it before each request. Begins a login if that is needed, and waits for it if there is no token.
     *
     * @param request logs in, and reports the token to {@link #issued}
     * @throws RegistryException if the login fails, or takes longer than a request may; then it goes on
     */
    public void await(Consumer<Login> request) {
        CompletableFuture<Void> login = login(request);
        if (login == null) {
            return;
        }
        Duration timeout = context.requestTimeout();
        try {
            Answers.await(login, timeout);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RegistryException failure ? failure : failures.broken(OPERATION, e);
        } catch (TimeoutException e) {
            String reason = "no answer within " + timeout.toMillis() + " ms";
            throw failures.failed(Kind.TIMEOUT, OPERATION, reason, "Wait, as it goes on: the registry may be busy.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failures.failed(Kind.TIMEOUT, OPERATION, "interrupted");
        }
    }

    /** The login to wait for, or null if there is a token, or none is needed. */
    private synchronized @Nullable CompletableFuture<Void> login(Consumer<Login> request) {
        Issued now = issued;
        boolean isValid = now != null && age(now) < now.renewedAfterNanos;
        Login login = isValid ? null : Login.of(credentials);
        if (login == null) {
            return null;
        }
        CompletableFuture<Void> known = running;
        if (known == null || known.isDone()) {
            boolean isFirst = known == null || known.isCompletedExceptionally();
            long wait = isFirst
                    ? 0
                    : (long) (spread.toNanos() * Randomness.perThread().unit());
            known = CompletableFuture.runAsync(
                    () -> request.accept(login),
                    CompletableFuture.delayedExecutor(wait, TimeUnit.NANOSECONDS, LoginToken::start));
            running = known;
        }
        return now == null ? known : null;
    }

    private static void start(Runnable login) {
        Thread thread = new Thread(login, "rollcall-login");
        thread.setDaemon(true);
        thread.start();
    }

    private long age(Issued token) {
        return context.clock().nanoTime() - token.nanos;
    }

    /** @param ttl for how long it is valid; it is renewed when a fifth of that is left */
    public void issued(String token, Duration ttl) {
        credentials.issued(token);
        issued = new Issued(token, context.clock().nanoTime(), ttl.toNanos() / 5 * 4);
    }

    /** Records that the registry has authentication disabled. Requests carry no token until it rejects one of them. */
    public void notRequired() {
        issued = new Issued(null, context.clock().nanoTime(), Long.MAX_VALUE);
    }

    /** Returns {@code request} with the token, if there is one. */
    public Request addTo(Request request) {
        String token = value();
        return token == null
                ? request
                : request.newBuilder().header(HEADER, prefix + token).build();
    }

    /** The token alone, or null if there is none. */
    public @Nullable String value() {
        Issued now = issued;
        if (credentials.isBasic()) {
            return now == null ? null : now.token;
        }
        return RegistryFailures.authorized(credentials::token);
    }

    /** {@code refused} was refused. Returns whether there is, or may be, another token by now. */
    public boolean isRenewedAfter(Request refused) {
        String header = refused.header(HEADER);
        String used = header == null ? null : header.substring(prefix.length());
        if (!credentials.isBasic()) {
            return RegistryFailures.authorized(() -> credentials.renewedAfter(used == null ? null : "Bearer " + used));
        }
        Issued now = issued;
        if (now != null && Objects.equals(now.token, used)) {
            if (age(now) < fresh.toNanos()) {
                return false;
            }
            issued = null;
        }
        return true;
    }
}
