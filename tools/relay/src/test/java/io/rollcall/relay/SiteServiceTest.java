package io.rollcall.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.Metadata;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.LongTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SiteServiceTest {
    private final MockRegistry upstream = MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start();
    private final MockRegistry site = MockRegistry.builder()
            .refreshCallers(false)
            .ttl(Duration.ofHours(1))
            .start();
    private final Rollcall connection = RelayBuilder.buildConnection(LongTimeouts.builder(upstream.uri()));
    private final Forwarding toUpstream = new Forwarding(connection, service -> true);
    private final SiteService service = new SiteService("till", Set.of());

    @AfterEach
    void close() {
        toUpstream.close();
        site.close();
        upstream.close();
    }

    @Test
    void neverReportsUpstreamOverrideAsInstanceStatus() {
        site.register(RegistrationRequest.of("till", "10.0.0.1", 1).build());
        refresh(null);
        ServiceInstance instance = connection.registrations().get(0).instance();

        for (InstanceStatus upstreamStatus : List.of(InstanceStatus.UP, InstanceStatus.DRAINING, InstanceStatus.UP)) {
            refresh(instance.toBuilder().status(upstreamStatus).build());

            assertThat(site.instances("till").get(0).status().name()).isEqualTo(upstreamStatus.name());
            assertThat(connection.registrations().get(0).instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    @Test
    void replicaThatIsALastResortUpstreamIsNotDrainedInTheSite() {
        site.register(RegistrationRequest.of("till", "10.0.0.1", 1).build());
        refresh(null);
        ServiceInstance instance = connection.registrations().get(0).instance();

        refresh(instance.toBuilder()
                .status(InstanceStatus.DRAINING)
                .metadata(Metadata.LAST_RESORT, "true")
                .build());

        assertThat(site.instances("till").get(0).status().name()).isEqualTo("UP");
    }

    private void refresh(@Nullable ServiceInstance upstreamInstance) {
        service.refresh(site, upstreamInstance == null ? null : List.of(upstreamInstance), toUpstream, null);
    }
}
