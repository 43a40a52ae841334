package io.rollcall.grpc.internal;

import static io.rollcall.testing.process.GarbageCollection.awaitCollection;
import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.NameResolver;
import io.grpc.NameResolver.ResolutionResult;
import io.grpc.NameResolver.ServiceConfigParser;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServiceResolverTest {
    private final MockRegistry registry = MockRegistry.start();
    private final Rollcall rollcall = Rollcall.builder()
            .registry(registry.uri().toString())
            .registryTimeout(AWAIT_TIMEOUT)
            .lookupTimeout(AWAIT_TIMEOUT)
            .build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    /** The number of instances in each resolution result, or its error. */
    private final List<Object> results = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        rollcall.close();
        registry.close();
        timer.shutdownNow();
    }

    @Test
    void publishesAllInstancesIfOneHostIsUnresolvable() {
        register("10.0.0.1");
        register("no-such-host.invalid");
        rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));

        resolver().start(new RecordingListener());

        await().untilAsserted(() -> assertThat(results).last().isEqualTo(2));
    }

    @Test
    void publishesOtherInstancesWhileLookupHangs() {
        register("10.0.0.1");
        register("no-such-host.invalid");
        rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));

        resolver(lookup -> {}).start(new RecordingListener());

        await().untilAsserted(() -> assertThat(results).last().isEqualTo(1));
    }

    @Test
    void publishesEmptyListWithoutError() {
        resolver().start(new RecordingListener());

        await().untilAsserted(() -> assertThat(results).last().isEqualTo(0));
    }

    /** Rollcall would skip these instances, but gRPC's built-in policies call every address that they receive. */
    @Test
    void publishesOnlyInstancesThatAcceptCalls() {
        register("10.0.0.1");
        rollcall.register(ServiceInstance.named("greeter")
                .host("10.0.0.2")
                .port(9090)
                .weight(0)
                .build());
        rollcall.register(ServiceInstance.named("greeter")
                        .host("10.0.0.3")
                        .port(9090)
                        .build())
                .setStatus(InstanceStatus.DOWN);
        await().until(() -> rollcall.service("greeter").instances().stream()
                .map(ServiceInstance::status)
                .toList()
                .containsAll(List.of(InstanceStatus.UP, InstanceStatus.DOWN)));

        resolver().start(new RecordingListener());

        await().untilAsserted(() -> assertThat(results).last().isEqualTo(1));
    }

    @Test
    void reportsCauseIfLookupFails() {
        registry.close();

        resolver().start(new RecordingListener());

        await().untilAsserted(() -> assertThat(results)
                .last()
                .extracting(error -> ((Status) error).getDescription())
                .asString()
                .startsWith("The instances of greeter are not known: ")
                .contains(registry.uri() + ": fetching greeter failed"));
    }

    /** gRPC shuts down the resolver when the channel is closed or has been idle for 30 minutes. */
    @Test
    void releasesResourcesOfClosedChannel() throws Exception {
        register("10.0.0.1");
        WeakReference<NameResolver> closedResolver = startAndShutDown();

        register("10.0.0.2");
        rollcall.service("greeter").awaitInstances(2, Duration.ofMinutes(1));

        assertThat(results).doesNotContain(2);
        awaitCollection(List.of(closedResolver));
    }

    private WeakReference<NameResolver> startAndShutDown() {
        NameResolver resolver = resolver();
        resolver.start(new RecordingListener());
        await().untilAsserted(() -> assertThat(results).contains(1));
        resolver.shutdown();
        return new WeakReference<>(resolver);
    }

    private void register(String host) {
        rollcall.register(ServiceInstance.named("greeter").host(host).port(9090).build());
    }

    private NameResolver resolver() {
        return resolver(Runnable::run);
    }

    private NameResolver resolver(Executor lookups) {
        NameResolver.Args args = NameResolver.Args.newBuilder()
                .setDefaultPort(80)
                .setProxyDetector(target -> null)
                .setSynchronizationContext(new SynchronizationContext((thread, failure) -> results.add(failure)))
                .setServiceConfigParser(new NoServiceConfig())
                .setScheduledExecutorService(timer)
                .setOffloadExecutor(lookups)
                .setArg(ServiceResolverProvider.ROLLCALL, rollcall)
                .build();
        return Objects.requireNonNull(
                new ServiceResolverProvider().newNameResolver(URI.create("rollcall:///greeter"), args));
    }

    private final class RecordingListener extends NameResolver.Listener2 {
        @Override
        public void onResult(ResolutionResult result) {
            results.add(
                    result.getAddressesOrError().hasValue()
                            ? result.getAddressesOrError().getValue().size()
                            : result.getAddressesOrError().getStatus());
        }

        @Override
        public void onError(Status error) {
            results.add(error);
        }
    }

    private static final class NoServiceConfig extends ServiceConfigParser {
        @Override
        public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> raw) {
            return NameResolver.ConfigOrError.fromConfig(raw);
        }
    }
}
