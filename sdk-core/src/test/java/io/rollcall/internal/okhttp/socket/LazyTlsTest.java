package io.rollcall.internal.okhttp.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LazyTlsTest {
    private static final Request REQUEST =
            new Request.Builder().url("http://users/").build();

    /** Calls a service with both built-in clients, in a JVM in which plain OkHttp cannot start. */
    static final class Caller {
        public static void main(String[] args) throws Exception {
            try (Rollcall rollcall = Rollcall.connect(args[0])) {
                rollcall.httpClient().newCall(REQUEST).execute().close();
                rollcall.javaHttpClient()
                        .send(HttpRequest.newBuilder(REQUEST.url().uri()).build(), BodyHandlers.discarding());
            }
            assertThatThrownBy(OkHttpClient::new).isInstanceOf(KeyStoreException.class);
            System.exit(0);
        }
    }

    @Test
    @Tag("process")
    void callsHttpServiceIfTrustStoreIsUnreadable(@TempDir Path folder) throws IOException {
        Path store = Files.writeString(folder.resolve("trust.p12"), "not a trust store");

        try (HttpInstance users = HttpInstance.start("users", "u-1");
                ChildProcess caller = ChildProcess.start(
                        Caller.class,
                        List.of("-Djavax.net.ssl.trustStore=" + store),
                        "static:users=" + addressOf(users))) {
            assertThat(caller.awaitExit()).as("%s", caller.lines()).isZero();
        }
    }

    @Test
    void sendsHedgeWhileFirstAttemptIsConnecting() throws IOException {
        CompletableFuture<Boolean> requestArrived = new CompletableFuture<>();
        try (HttpInstance first = startInstance("u-1", requestArrived);
                HttpInstance second = startInstance("u-2", requestArrived);
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=" + addressOf(first) + "," + addressOf(second))
                        .lookupTimeout(Duration.ofMinutes(1))
                        .defaultPolicy(policy -> policy.hedging(Hedging.after(Duration.ofMillis(10))))
                        .build()) {
            Thread caller = Thread.currentThread();
            Call call = rollcall.httpClient().newCall(REQUEST);
            call.addEventListener(new EventListener() {
                @Override
                public void connectStart(Call connectingCall, InetSocketAddress address, Proxy proxy) {
                    if (Thread.currentThread() == caller) { // The first attempt runs on this thread.
                        requestArrived
                                .completeOnTimeout(false, 1, TimeUnit.MINUTES)
                                .join();
                    }
                }
            });

            try (Response response = call.execute()) {
                assertThat(response.code()).isEqualTo(200);
                assertThat(requestArrived).isCompletedWithValue(true);
            }
        }
    }

    private static HttpInstance startInstance(String id, CompletableFuture<Boolean> requestArrived) {
        return HttpInstance.start("users", id, exchange -> {
            requestArrived.complete(true);
            HttpInstance.sendResponse(exchange, 200, id);
        });
    }

    private static String addressOf(HttpInstance server) {
        return server.instance().build().authority();
    }
}
