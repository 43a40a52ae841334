package io.rollcall.grpc;

import static io.grpc.stub.MetadataUtils.newCaptureMetadataInterceptor;
import static io.rollcall.grpc.GreeterServer.greet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ConsulAgent;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a changing set of instances with a real Consul server. */
@Tag("process")
class ConsulTest {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final int CALLERS = 4;

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final Set<String> responders = ConcurrentHashMap.newKeySet();

    @Test
    void noRetryableCallFailsWhileServersAreKilledDrainedAndAdded() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try (ConsulAgent consul = ConsulAgent.inMemory();
                GreeterFleet fleet = new GreeterFleet(consul.uri(""), builder -> {})) {
            GreeterServer killedServer = fleet.startServer("killed");
            fleet.startServer("stays");
            GreeterServer drainedServer = fleet.add(GreeterServer.start("drained"));
            Registration registration = drainedServer.register(fleet.rollcall);
            fleet.rollcall.service("greeter").awaitInstances(3, AWAIT_TIMEOUT);
            ManagedChannel channel = fleet.channel(
                    builder -> builder.defaultServiceConfig(GreeterFleet.retries("UNAVAILABLE", "CANCELLED")));
            for (int i = 0; i < CALLERS; i++) {
                callers.execute(() -> callUntilAdded(channel));
            }
            await().atMost(AWAIT_TIMEOUT).until(() -> responders.containsAll(Set.of("killed", "stays", "drained")));

            killedServer.close();
            registration.close();
            drainedServer.close();
            fleet.add(GreeterServer.start("added")).register(fleet.rollcall);

            callers.shutdown();
            assertThat(callers.awaitTermination(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("the new one is called")
                    .isTrue();
            assertThat(failures).isEmpty();
        } finally {
            callers.shutdownNow();
        }
    }

    private void callUntilAdded(ManagedChannel channel) {
        while (!responders.contains("added") && failures.isEmpty()) {
            AtomicReference<Metadata> responseHeaders = new AtomicReference<>();
            ClientInterceptor headerCapture = newCaptureMetadataInterceptor(responseHeaders, new AtomicReference<>());
            try {
                responders.add(greet(ClientInterceptors.intercept(channel, headerCapture)));
            } catch (RuntimeException e) {
                // A server may stop in the middle of a response. grpc-java never retries after the response headers.
                if (responseHeaders.get() == null) {
                    failures.add(e);
                }
            }
        }
    }
}
