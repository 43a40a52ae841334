package io.rollcall.internal.call.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeEvictionTest {
    private static final ServiceInstance USER =
            ServiceInstance.named("users").host("10.0.0.1").port(80).build();

    private final Probes probes = new Probes(AllowedNetworks.DEFAULT);

    @Test
    void dropsProbeOfEvictedService() {
        Probe customProbe = new Probe(USER, AllowedNetworks.DEFAULT, host -> List.of(), Socket::new, 1);
        probes.rememberProbe("users", customProbe);
        assertThat(probes.forInstance(USER)).isEqualTo(customProbe);

        probes.evict("users");

        assertThat(probes.forInstance(USER)).isNotEqualTo(customProbe);
    }
}
