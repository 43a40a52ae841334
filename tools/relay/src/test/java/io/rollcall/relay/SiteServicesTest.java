package io.rollcall.relay;

import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SiteServicesTest {
    private final MockRegistry upstream = MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start();
    private final MockRegistry site =
            MockRegistry.builder().refreshCallers(false).start();
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final Rollcall connection = RelayBuilder.buildConnection(LongTimeouts.builder(upstream.uri()));
    private final AtomicInteger filterCalls = new AtomicInteger();
    private final AtomicBoolean failNext = new AtomicBoolean();
    private final Forwarding toUpstream = new Forwarding(connection, service -> {
        filterCalls.incrementAndGet();
        if (failNext.getAndSet(false)) {
            throw new StackOverflowError("of this test");
        }
        return true;
    });

    @AfterEach
    void close() {
        executor.shutdownNow();
        toUpstream.close();
        site.close();
        upstream.close();
    }

    @Test
    void unknownNamesDoNotCrowdOutServices() {
        upstream.register(RegistrationRequest.of("users", "10.0.0.1", 80).build());
        SiteServices services = new SiteServices(connection, toUpstream, null, new StoredServices(null), executor, 2);
        services.start(site, Duration.ofMillis(10));
        services.load("misspelt-1");
        services.load("misspelt-2");

        await().until(() -> {
            services.load("users");
            return site.instances("users").size() == 1;
        });
    }

    @Test
    void keepsRunningAfterFailedIteration() {
        site.register(RegistrationRequest.of("orders", "10.0.0.1", 80).build());
        SiteServices services = new SiteServices(connection, toUpstream, null, new StoredServices(null), executor, 2);
        services.start(site, Duration.ofMillis(10));
        await().until(() -> filterCalls.get() > 2);

        failNext.set(true);

        await().until(() -> !failNext.get());
        int previousCalls = filterCalls.get();
        await().until(() -> filterCalls.get() > previousCalls + 2);
    }
}
