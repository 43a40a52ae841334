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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoginTokenTest {
    private static final Request PLAIN =
            new Request.Builder().url("http://registry/").build();
    private static final Credentials ANN = Credentials.basic("ann", "s3cret");
    private static final Duration TTL = Duration.ofMinutes(5);

    private long nanos;
    private Duration spread = Duration.ZERO;

    private final class Time implements TimeSource {
        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public long currentTimeMillis() {
            return 0;
        }
    }

    private LoginToken token(Credentials credentials, String prefix, Duration fresh) {
        return token(credentials, prefix, fresh, Duration.ofSeconds(30));
    }

    private LoginToken token(Credentials credentials, String prefix, Duration fresh, Duration timeout) {
        BackendContext context = BackendContext.of(new Time(), timeout).withCredentials(credentials);
        RegistryFailures failures =
                new RegistryFailures("etcd://10.0.0.5", new RegistryFailures.Advice("", "", ""), credentials);
        return new LoginToken(context, new ReadTimeout("etcd", context), failures, prefix, fresh, spread);
    }

    /**
     * Logs in if necessary, issuing the token {@code next}. Returns the credentials that were used, or null if there
     * was no login.
     */
    private static @Nullable Login logIn(LoginToken token, String next) {
        AtomicReference<Login> used = new AtomicReference<>();
        token.await(login -> {
            token.storeToken(next, TTL);
            used.set(login);
        });
        return used.get();
    }

    private static @Nullable String header(LoginToken token) {
        return token.addTo(PLAIN).header("Authorization");
    }

    @Test
    void aUserLogsInBeforeTheFirstRequest() {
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
        CountDownLatch answered = new CountDownLatch(1);
        CountDownLatch renewed = new CountDownLatch(1);

        token.await(login -> {
            awaitQuietly(answered);
            token.storeToken("t2", TTL);
            renewed.countDown();
        });

        assertThat(header(token)).isEqualTo("Bearer t1");
        answered.countDown();
        awaitQuietly(renewed);
        assertThat(header(token)).isEqualTo("Bearer t2");
    }

    @Test
    void slowLoginGoesOnAndAllRequestsWaitForTheSameOne() {
        LoginToken token = token(ANN, "", Duration.ZERO, Duration.ofMillis(20));
        CountDownLatch answered = new CountDownLatch(1);
        CountDownLatch issued = new CountDownLatch(1);
        AtomicInteger logins = new AtomicInteger();
        Consumer<Login> slow = login -> {
            logins.incrementAndGet();
            awaitQuietly(answered);
            token.storeToken("t1", TTL);
            issued.countDown();
        };

        for (int request = 0; request < 3; request++) {
            assertThatThrownBy(() -> token.await(slow))
                    .hasMessageStartingWith("etcd://10.0.0.5: login failed: no response within 20 ms")
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.kind()).isEqualTo(Kind.TIMEOUT));
        }
        answered.countDown();
        awaitQuietly(issued);

        token.await(slow);
        assertThat(header(token)).isEqualTo("t1");
        assertThat(logins).hasValue(1);
    }

    @Test
    void spreadsLoginsAfterRegistryLosesTokens() throws InterruptedException {
        spread = Duration.ofDays(100_000);
        LoginToken token = token(ANN, "", Duration.ZERO, Duration.ofSeconds(1));
        BlockingQueue<Thread> first = new ArrayBlockingQueue<>(1);
        Throwable slow = catchThrowable(() -> token.await(login -> {
            token.storeToken("t1", TTL);
            first.add(Thread.currentThread());
        }));
        first.take().join();
        assertThat(String.valueOf(slow))
                .as("a login may take longer than a request")
                .matches("null|.*no response.*");

        assertThat(token.isRenewedAfter(token.addTo(PLAIN))).isTrue();

        assertThatThrownBy(() -> logIn(token, "t2")).hasMessageContaining("no response");
        assertThat(header(token)).isNull();
    }

    @Test
    void refusedLoginIsTheFailureOfEachRequestThatNeedsItAndTheNextOneTriesAgain() {
        LoginToken token = token(ANN, "", Duration.ZERO);
        RegistryException refusal = new RegistryException(Kind.UNAUTHORIZED, "login failed: wrong password");

        assertThatThrownBy(() -> token.await(login -> {
                    throw refusal;
                }))
                .isSameAs(refusal);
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
    void aUserLogsInAgainAfterARefusalUnlessAnotherThreadHasDoneSo() {
        LoginToken token = token(ANN, "", Duration.ZERO);
        logIn(token, "t1");
        Request first = token.addTo(PLAIN);

        assertThat(token.isRenewedAfter(first)).isTrue();
        assertThat(logIn(token, "t2")).isNotNull();

        assertThat(token.isRenewedAfter(first)).isTrue();
        assertThat(logIn(token, "t3")).isNull();
        assertThat(header(token)).isEqualTo("t2");
    }

    @Test
    void aFreshTokenThatIsRefusedLacksThePermission() {
        LoginToken token = token(ANN, "Bearer ", Duration.ofSeconds(30));
        token.storeToken("t1", TTL);
        Request refused = token.addTo(PLAIN);

        assertThat(token.isRenewedAfter(refused)).isFalse();

        nanos += Duration.ofSeconds(30).toNanos();
        assertThat(token.isRenewedAfter(refused)).isTrue();
    }

    @Test
    void aConfiguredTokenNeedsNoLoginAndIsRenewedWhereItHasRotated() {
        AtomicReference<String> source = new AtomicReference<>("t1");
        LoginToken token = token(Credentials.token(source::get), "", Duration.ZERO);
        assertThat(logIn(token, "t3")).isNull();
        Request refused = token.addTo(PLAIN);
        assertThat(refused.header("Authorization")).isEqualTo("t1");
        assertThat(token.isRenewedAfter(refused)).isFalse();

        source.set("t2");
        assertThat(token.isRenewedAfter(refused)).isTrue();
        assertThat(header(token)).isEqualTo("t2");
    }

    @Test
    void aConfiguredTokenThatIsGoneAfterARefusalIsAFailureOfTheRequest() {
        AtomicReference<String> source = new AtomicReference<>("t1");
        LoginToken token = token(Credentials.token(source::get), "", Duration.ZERO);
        Request refused = token.addTo(PLAIN);
        source.set("");

        assertThatThrownBy(() -> token.isRenewedAfter(refused)).isInstanceOf(RegistryException.class);
    }

    @Test
    void withoutCredentialsRequestsStayAsTheyAre() {
        LoginToken token = token(Credentials.none(), "Bearer ", Duration.ZERO);

        assertThat(logIn(token, "t3")).isNull();
        assertThat(token.addTo(PLAIN)).isSameAs(PLAIN);
        assertThat(token.isRenewedAfter(PLAIN)).isFalse();
    }
}
