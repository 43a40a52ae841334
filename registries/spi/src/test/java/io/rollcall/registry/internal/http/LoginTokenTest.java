package io.rollcall.registry.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.support.Login;
import io.rollcall.registry.support.ReadTimeout;
import io.rollcall.registry.support.RegistryFailures;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoginTokenTest {
    private static final Request REQUEST =
            new Request.Builder().url("http://registry/").build();
    private static final Credentials ANN = Credentials.basic("ann", "s3cret");
    private static final Duration TTL = Duration.ofMinutes(5);

    private final AtomicReference<Runnable> onClockRead = new AtomicReference<>(() -> {});
    private long nanos;
    private Duration maxLoginJitter = Duration.ZERO;

    private final class FakeClock implements TimeSource {
        @Override
        public long nanoTime() {
            onClockRead.getAndSet(() -> {}).run();
            return nanos;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }
    }

    private LoginToken token(Credentials credentials, String prefix, Duration minLoginInterval) {
        return token(credentials, prefix, minLoginInterval, Duration.ofSeconds(30));
    }

    private LoginToken token(Credentials credentials, String prefix, Duration minLoginInterval, Duration timeout) {
        BackendContext context = BackendContext.of(new FakeClock(), timeout).withCredentials(credentials);
        RegistryFailures failures =
                new RegistryFailures("etcd://10.0.0.5", new RegistryFailures.Advice("", "", ""), credentials);
        return new LoginToken(
                context, new ReadTimeout("etcd", context), failures, prefix, minLoginInterval, maxLoginJitter);
    }

    /**
     * Logs in if necessary, issuing the token {@code newToken}. Returns the credentials that were used, or null if
     * there was no login.
     */
    private static @Nullable Login logIn(LoginToken token, String newToken) {
        AtomicReference<Login> usedLogin = new AtomicReference<>();
        token.await(login -> {
            token.storeToken(newToken, TTL);
            usedLogin.set(login);
        });
        return usedLogin.get();
    }

    private static @Nullable String header(LoginToken token) {
        return token.addTo(REQUEST).header("Authorization");
    }

    @Test
    void logsInBeforeFirstRequest() {
        LoginToken token = token(ANN, "Bearer ", Duration.ZERO);
        assertThat(header(token)).isNull();

        assertThat(logIn(token, "t1")).isEqualTo(new Login("ann", "s3cret"));
        assertThat(logIn(token, "t2")).isNull();
        assertThat(header(token)).isEqualTo("Bearer t1");
    }

    @Test
    void renewsTokenInBackgroundBeforeExpiry() {
        LoginToken token = token(ANN, "Bearer ", Duration.ZERO);
        logIn(token, "t1");
        nanos += TTL.multipliedBy(4).dividedBy(5).toNanos();
        CountDownLatch responseLatch = new CountDownLatch(1);
        CountDownLatch renewalLatch = new CountDownLatch(1);

        token.await(login -> {
            awaitQuietly(responseLatch);
            token.storeToken("t2", TTL);
            renewalLatch.countDown();
        });

        assertThat(header(token)).isEqualTo("Bearer t1");
        responseLatch.countDown();
        awaitQuietly(renewalLatch);
        assertThat(header(token)).isEqualTo("Bearer t2");
    }

    @Test
    void sharesSlowLoginBetweenRequests() {
        LoginToken token = token(ANN, "", Duration.ZERO, Duration.ofMillis(20));
        CountDownLatch responseLatch = new CountDownLatch(1);
        CountDownLatch tokenLatch = new CountDownLatch(1);
        AtomicInteger logins = new AtomicInteger();
        Consumer<Login> slowLogin = login -> {
            logins.incrementAndGet();
            awaitQuietly(responseLatch);
            token.storeToken("t1", TTL);
            tokenLatch.countDown();
        };

        for (int request = 0; request < 3; request++) {
            assertThatThrownBy(() -> token.await(slowLogin))
                    .hasMessageStartingWith("etcd://10.0.0.5: login failed: no response within 20 ms")
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.TIMEOUT));
        }
        responseLatch.countDown();
        awaitQuietly(tokenLatch);

        token.await(slowLogin);
        assertThat(header(token)).isEqualTo("t1");
        assertThat(logins).hasValue(1);
    }

    @Test
    void sharesLoginThatEndsWhileRequestReadsCredentials() {
        AtomicReference<Runnable> onPasswordRead = new AtomicReference<>(() -> {});
        Credentials credentials = Credentials.basic(() -> "ann", () -> {
            onPasswordRead.getAndSet(() -> {}).run();
            return "s3cret";
        });
        LoginToken token = token(credentials, "", Duration.ZERO);
        CountDownLatch requestLatch = new CountDownLatch(1);
        CountDownLatch responseLatch = new CountDownLatch(1);
        CompletableFuture<?> firstRequest = CompletableFuture.runAsync(() -> token.await(login -> {
            requestLatch.countDown();
            awaitQuietly(responseLatch);
            token.storeToken("t1", TTL);
        }));
        awaitQuietly(requestLatch);
        onPasswordRead.set(() -> {
            responseLatch.countDown();
            firstRequest.join();
        });

        assertThat(logIn(token, "t2")).isNull();
        assertThat(header(token)).isEqualTo("t1");
    }

    @Test
    void keepsTokenThatArrivesWhileOldTokenIsRejected() {
        LoginToken token = token(ANN, "", Duration.ZERO);
        token.storeToken("t1", TTL);
        Request rejectedRequest = token.addTo(REQUEST);
        onClockRead.set(() -> token.storeToken("t2", TTL));

        assertThat(token.isRenewedAfter(rejectedRequest)).isTrue();
        assertThat(header(token)).isEqualTo("t2");
    }

    @Test
    void spreadsLoginsAfterRegistryLosesTokens() throws InterruptedException {
        maxLoginJitter = Duration.ofDays(100_000);
        LoginToken token = token(ANN, "", Duration.ZERO, Duration.ofSeconds(1));
        BlockingQueue<Thread> loginThreads = new ArrayBlockingQueue<>(1);
        Throwable failure = catchThrowable(() -> token.await(login -> {
            token.storeToken("t1", TTL);
            loginThreads.add(Thread.currentThread());
        }));
        loginThreads.take().join();
        assertThat(String.valueOf(failure))
                .as("a login may take longer than a request")
                .matches("null|.*no response.*");

        assertThat(token.isRenewedAfter(token.addTo(REQUEST))).isTrue();

        assertThatThrownBy(() -> logIn(token, "t2")).hasMessageContaining("no response");
        assertThat(header(token)).isNull();
    }

    @Test
    void retriesRejectedLoginOnNextRequest() {
        LoginToken token = token(ANN, "", Duration.ZERO);
        RegistryException rejection = new RegistryException(Kind.UNAUTHORIZED, "login failed: wrong password");

        assertThatThrownBy(() -> token.await(login -> {
                    throw rejection;
                }))
                .isSameAs(rejection);
        assertThat(logIn(token, "t1")).isNotNull();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void logsInOncePerRejectedToken() {
        LoginToken token = token(ANN, "", Duration.ZERO);
        logIn(token, "t1");
        Request firstRequest = token.addTo(REQUEST);

        assertThat(token.isRenewedAfter(firstRequest)).isTrue();
        assertThat(logIn(token, "t2")).isNotNull();

        assertThat(token.isRenewedAfter(firstRequest)).isTrue();
        assertThat(logIn(token, "t3")).isNull();
        assertThat(header(token)).isEqualTo("t2");
    }

    @Test
    void skipsLoginIfFreshTokenIsRejected() {
        LoginToken token = token(ANN, "Bearer ", Duration.ofSeconds(30));
        token.storeToken("t1", TTL);
        Request rejectedRequest = token.addTo(REQUEST);

        assertThat(token.isRenewedAfter(rejectedRequest)).isFalse();

        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(token.isRenewedAfter(rejectedRequest)).isTrue();
    }

    @Test
    void rotatesConfiguredTokenWithoutLogin() {
        AtomicReference<String> source = new AtomicReference<>("t1");
        LoginToken token = token(Credentials.token(source::get), "", Duration.ZERO);
        assertThat(logIn(token, "t3")).isNull();
        Request rejectedRequest = token.addTo(REQUEST);
        assertThat(rejectedRequest.header("Authorization")).isEqualTo("t1");
        assertThat(token.isRenewedAfter(rejectedRequest)).isFalse();

        source.set("t2");
        assertThat(token.isRenewedAfter(rejectedRequest)).isTrue();
        assertThat(header(token)).isEqualTo("t2");
    }

    @Test
    void failsIfConfiguredTokenIsMissingAfterRejection() {
        AtomicReference<String> source = new AtomicReference<>("t1");
        LoginToken token = token(Credentials.token(source::get), "", Duration.ZERO);
        Request rejectedRequest = token.addTo(REQUEST);
        source.set("");

        assertThatThrownBy(() -> token.isRenewedAfter(rejectedRequest)).isInstanceOf(RegistryException.class);
    }

    @Test
    void leavesRequestUnchangedWithoutCredentials() {
        LoginToken token = token(Credentials.none(), "Bearer ", Duration.ZERO);

        assertThat(logIn(token, "t3")).isNull();
        assertThat(token.addTo(REQUEST)).isSameAs(REQUEST);
        assertThat(token.isRenewedAfter(REQUEST)).isFalse();
    }
}
