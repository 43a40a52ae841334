package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.call.CallRequest;
import io.rollcall.call.Deadline;
import io.rollcall.http.ServiceCallException;
import io.rollcall.registry.RegistryException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the first call to a service obeys its own timeouts if the registry connects but never responds. */
@Timeout(60)
class UnresponsiveRegistryTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);
    private static final Duration LONG_TIMEOUT = Duration.ofHours(1);

    private final ServerSocket registry;
    private final Rollcall rollcall;

    UnresponsiveRegistryTest() throws IOException {
        registry = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        rollcall = Rollcall.builder()
                .registry("http://127.0.0.1:" + registry.getLocalPort())
                .registryTimeout(LONG_TIMEOUT)
                .lookupTimeout(LONG_TIMEOUT)
                .service("bounded", policy -> policy.timeout(SHORT_TIMEOUT))
                .build();
    }

    @AfterEach
    void tearDown() throws IOException {
        registry.close();
        rollcall.close();
    }

    @Test
    void okHttpCallTimeoutEndsWait() {
        OkHttpClient client =
                rollcall.httpClient().newBuilder().callTimeout(SHORT_TIMEOUT).build();

        assertThatThrownBy(() -> client.newCall(requestTo("orders")).execute())
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("timeout");
    }

    @Test
    void cancellingCallEndsWait() {
        Call call = rollcall.httpClient().newCall(requestTo("orders"));
        CompletableFuture<IOException> failure = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onFailure(Call failedCall, IOException e) {
                failure.complete(e);
            }

            @Override
            public void onResponse(Call completedCall, Response response) {
                response.close();
            }
        });
        await().until(() -> rollcall.watchedServices().contains("orders"));

        call.cancel();

        assertThat(failure)
                .succeedsWithin(Duration.ofSeconds(60))
                .extracting(Throwable::getMessage)
                .isEqualTo("Canceled");
    }

    @Test
    void policyTimeoutEndsWait() {
        assertThatThrownBy(() ->
                        rollcall.httpClient().newCall(requestTo("bounded")).execute())
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessageContainingAll("The instances of bounded are not known yet", "the timeout of 300ms");
        assertThatThrownBy(() -> call(rollcall, "bounded"))
                .isInstanceOf(SocketTimeoutException.class)
                .hasCauseInstanceOf(ServiceCallException.class)
                .hasMessageContainingAll("The instances of bounded are not known yet", "the timeout of 300ms");
    }

    @Test
    void incomingDeadlineEndsWait() {
        try (Deadline.Scope scope = Deadline.after(SHORT_TIMEOUT).open()) {
            assertThatThrownBy(() ->
                            rollcall.httpClient().newCall(requestTo("orders")).execute())
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasCauseInstanceOf(ServiceCallException.class)
                    .hasMessageContaining("the deadline of the incoming request");
            assertThatThrownBy(() -> rollcall.service("orders").choose()).isInstanceOf(RegistryException.class);
            assertThatThrownBy(() -> call(rollcall, "orders"))
                    .isInstanceOf(SocketTimeoutException.class)
                    .hasCauseInstanceOf(ServiceCallException.class)
                    .hasMessageContaining("the deadline of the incoming request");
        }
    }

    @Test
    void jdkClientTimeoutEndsWait() {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://orders/"))
                .timeout(SHORT_TIMEOUT)
                .build();

        assertThatThrownBy(() -> rollcall.javaHttpClient().send(request, BodyHandlers.ofString()))
                .isInstanceOf(HttpTimeoutException.class);
        await().until(() -> rollcall.httpClient().dispatcher().runningCallsCount() == 0);
    }

    @Test
    void callTimeoutEndsWaitForServiceNames() {
        OkHttpClient client = rollcall.httpClient()
                .newBuilder()
                .callTimeout(SHORT_TIMEOUT)
                .dns(host -> {
                    throw new UnknownHostException(host);
                })
                .build();

        assertThatThrownBy(() -> client.newCall(requestTo("com.acme.orders")).execute())
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("timeout");
    }

    @Test
    void interruptEndsEachWaitImmediately() throws InterruptedException {
        assertInterruptible(() -> rollcall.services(), RegistryException.class);
        assertInterruptible(() -> rollcall.service("orders").choose(), RegistryException.class);
        assertInterruptible(
                () -> rollcall.httpClient().newCall(requestTo("orders")).execute(), IOException.class);
        assertInterruptible(() -> call(rollcall, "orders"), IOException.class);
    }

    private static void assertInterruptible(ThrowingCallable action, Class<? extends Throwable> expected)
            throws InterruptedException {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        Thread caller = new Thread(() -> {
            try {
                action.call();
            } catch (Throwable e) {
                thrown.set(e);
            }
        });
        caller.start();
        await().until(() ->
                caller.getState() == Thread.State.WAITING || caller.getState() == Thread.State.TIMED_WAITING);

        caller.interrupt();
        caller.join();

        assertThat(thrown.get()).isInstanceOf(expected).hasMessageContaining("nterrupted");
    }

    private static Request requestTo(String service) {
        return new Request.Builder().url("http://" + service + "/").build();
    }

    private static String call(Rollcall rollcall, String service) throws IOException {
        return rollcall.service(service).call(CallRequest.http("GET", "/"), attempt -> "never sent");
    }
}
