package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.BackendContext;
import io.rollcall.time.TimeSource;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownPeersTest {

    @Test
    void lookupTimeoutDoesNotApplyToIpAddresses() {
        List<InetSocketAddress> seeds = List.of(
                InetSocketAddress.createUnresolved("127.0.0.1", 7946), InetSocketAddress.createUnresolved("::1", 7946));

        assertThat(new KnownPeers(
                                seeds,
                                null,
                                Duration.ZERO,
                                BackendContext.of(TimeSource.system(), Duration.ofSeconds(1))
                                        .threads())
                        .resolveAddresses())
                .containsExactly(new InetSocketAddress("127.0.0.1", 7946), new InetSocketAddress("::1", 7946));
    }
}
