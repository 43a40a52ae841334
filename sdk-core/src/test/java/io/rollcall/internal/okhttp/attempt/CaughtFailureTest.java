package io.rollcall.internal.okhttp.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.event.CallAttemptEvent;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.mock.net.HeldPort;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.model.Outcome;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.Certificate;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import okhttp3.Call;
import okhttp3.Dns;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests interceptors that catch an {@link IOException}. A dead instance must count as dead, and a healthy one must not.
 */
@ParameterizedClass(name = "{0}, {1}")
@MethodSource("interceptorsAndAttempts")
class CaughtFailureTest {
    @AutoClose
    private static final HttpInstance FALLBACK_HOST = HttpInstance.start("other", "o-1");

    @AutoClose
    private static final HttpInstance DROPPING_HOST = HttpInstance.start("other", "o-2", HttpInstance::dropConnection);

    private static final Dns DNS = host -> {
        if (host.equals("gone.test")) {
            throw new UnknownHostException(host);
        }
        return Dns.SYSTEM.lookup(host);
    };

    enum Reaction {
        THROWS_UNCHECKED,
        BUILDS_RESPONSE,
        CALLS_OTHER_HOST
    }

    enum Attempt {
        INLINE,
        WITH_TIMEOUT,
        HEDGED
    }

    private final Reaction reaction;

    @AutoClose
    private final TestedService users;

    @AutoClose
    private final HeldPort closedPort = HeldPort.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

    private volatile Call lastCall;

    static Stream<Arguments> interceptorsAndAttempts() {
        return Stream.of(Reaction.values())
                .flatMap(reaction -> Stream.of(Attempt.values()).map(attempt -> Arguments.of(reaction, attempt)));
    }

    CaughtFailureTest(Reaction reaction, Attempt attempt) throws IOException {
        this.reaction = reaction;
        this.users = TestedService.on(CallRuntime.real(), policy -> switch (attempt) {
            case INLINE -> policy;
            case WITH_TIMEOUT -> policy.attemptTimeout(Duration.ofMinutes(1));
            case HEDGED -> policy.hedging(Hedging.after(Duration.ofMinutes(1)));
        });
    }

    @Test
    void countsRefusedConnection() {
        addInstance("127.0.0.1", closedPort.port());
        users.start();

        call(chain -> chain.proceed(chain.request()));

        assertOutcomes(Outcome.UNREACHABLE);
        await().until(() -> users.ejections.size() == 1);
    }

    @Test
    void countsHostNameThatNoLongerResolves() {
        addInstance("gone.test", 8080);

        call(chain -> chain.proceed(chain.request()));

        assertOutcomes(Outcome.UNREACHABLE);
    }

    /** A timeout that is shorter than the connect timeout cancels the call while it connects to a vanished host. */
    @Test
    void probesInstanceIfCallIsCancelledWhileItConnects() {
        addInstance("127.0.0.1", closedPort.port());

        call(chain -> {
            chain.call().addEventListener(new EventListener() {
                @Override
                public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
                    lastCall.cancel();
                }
            });
            // OkHttp may replace any other reaction to a cancellation with its own exception.
            throw new UncheckedIOException(catchIOException(() -> chain.proceed(chain.request())));
        });

        assertOutcomes(Outcome.UNREACHABLE);
    }

    /** An interceptor may respond from a cache or a stub, for example to a hedge that has already lost. */
    @Test
    void ignoresCancelledCallThatNeverTriedToConnect() {
        addInstance("127.0.0.1", closedPort.port());

        call(chain -> {
            lastCall.cancel();
            return TestedService.stubResponse(chain);
        });

        assertOutcomes(Outcome.CANCELLED);
    }

    @Test
    void countsFailedTlsHandshake() {
        try (HttpInstance untrustedInstance = HttpInstance.secure("users", "u-1", Certificate.shared("users"))) {
            users.addInstance(untrustedInstance.instance().secure(true).build());

            call(chain -> chain.proceed(chain.request()));

            assertOutcomes(Outcome.CONNECTION_ERROR);
        }
    }

    @Test
    void countsLostNewConnection() {
        users.start(HttpInstance::dropConnection);

        call(chain -> chain.proceed(chain.request()));

        assertOutcomes(Outcome.CONNECTION_ERROR);
    }

    @Test
    void countsLostPooledConnectionOnlyIfInstanceIsDead() {
        try (TcpProxy instance = TcpProxy.to(URI.create(urlOf(FALLBACK_HOST)))) {
            addInstance("127.0.0.1", instance.address().getPort());
            for (Runnable fault : List.<Runnable>of(instance::cut, instance::refuse)) {
                call(chain -> chain.proceed(chain.request()));
                fault.run();
                call(chain -> chain.proceed(chain.request()));
                await().until(() -> users.inFlight() == 0);
            }

            assertOutcomes(Outcome.SUCCESS, Outcome.CANCELLED, Outcome.SUCCESS, Outcome.UNREACHABLE);
        }
    }

    @Test
    void ignoresInterceptorsOwnTimeout() {
        HttpInstance instance = users.startHanging();

        call(chain -> {
            try {
                return chain.withReadTimeout(10, TimeUnit.MILLISECONDS).proceed(chain.request());
            } finally {
                instance.close(); // A probe would now fail, as it does if the instance's accept queue is full.
            }
        });

        assertOutcomes(Outcome.CANCELLED);
    }

    @Test
    void ignoresCancellation() {
        users.start(exchange -> {
            lastCall.cancel();
            users.hang();
        });

        call(chain -> chain.proceed(chain.request()));

        assertOutcomes(Outcome.CANCELLED);
    }

    @Test
    void ignoresFailuresOfTokenServer() {
        users.start();

        for (String url : List.of("http://127.0.0.1:" + closedPort.port(), urlOf(DROPPING_HOST), "http://gone.test")) {
            call(chain ->
                    chain.proceed(new Request.Builder().url(url + "/token").build()));
        }

        assertOutcomes(Outcome.CANCELLED, Outcome.CANCELLED, Outcome.CANCELLED);
    }

    private void addInstance(String host, int port) {
        users.addInstance(
                ServiceInstance.named("users").id("a-1").host(host).port(port).build());
    }

    private void call(Interceptor sender) {
        OkHttpClient client = users.client()
                .newBuilder()
                .dns(DNS)
                .addInterceptor(chain -> {
                    try {
                        return sender.intercept(chain);
                    } catch (IOException e) {
                        return react(chain, e);
                    }
                })
                .build();
        lastCall = client.newCall(TestedService.request().build());
        catchThrowable(() -> lastCall.execute().body().string());
    }

    private Response react(Interceptor.Chain chain, IOException e) throws IOException {
        return switch (reaction) {
            case THROWS_UNCHECKED -> throw new UncheckedIOException(e);
            case BUILDS_RESPONSE -> TestedService.stubResponse(chain);
            case CALLS_OTHER_HOST ->
                chain.proceed(new Request.Builder()
                        .url(urlOf(FALLBACK_HOST) + "/fallback")
                        .build());
        };
    }

    private static String urlOf(HttpInstance server) {
        return "http://" + server.instance().build().authority();
    }

    private void assertOutcomes(Outcome... outcomes) {
        await().until(() -> users.attempts.size() >= outcomes.length);
        assertThat(users.attempts).map(CallAttemptEvent::outcome).containsExactly(outcomes);
        assertThat(users.inFlight()).isZero();
    }
}
