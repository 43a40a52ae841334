package io.rollcall.benchmarks.soak;

import io.rollcall.Rollcall;
import io.rollcall.benchmarks.machine.Delay;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.relay.Relay;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.ExecutorService;

/** An edge site with a relay and an uplink to the registry. This class is thread-safe. */
final class Site implements AutoCloseable {
    /** The interval at which a slow uplink forwards data. A response takes up to two intervals. */
    private static final Duration FORWARD_INTERVAL = Duration.ofMillis(600);

    private final TcpProxy uplink;
    private final Relay relay;
    private volatile boolean isSlow;

    Site(URI registry) {
        this.uplink = TcpProxy.to(registry);
        this.relay = Relay.to(Rollcall.builder()
                        .registry(uplink.uri().toString())
                        .discoveryTtl(SoakConfig.DISCOVERY_TTL)
                        .retainLostInstances(SoakConfig.LOST_INSTANCE_RETENTION))
                .lease(SoakConfig.TTL, SoakConfig.HEARTBEAT_INTERVAL)
                .start();
    }

    URI uri() {
        return relay.uri();
    }

    void throttleUplink(ExecutorService executor) {
        isSlow = true;
        executor.execute(() -> {
            try {
                while (isSlow) {
                    uplink.stall();
                    Delay.sleep(FORWARD_INTERVAL);
                    uplink.heal();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Restores the uplink to full speed within one forwarding interval. */
    void restoreUplink() {
        isSlow = false;
    }

    @Override
    public void close() {
        restoreUplink();
        relay.close();
        uplink.close();
    }
}
