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
    private static final Duration PASSES = Duration.ofMillis(600);

    private final TcpProxy line;
    private final Relay relay;
    private volatile boolean isSlow;

    Site(URI registry) {
        this.line = TcpProxy.to(registry);
        this.relay = Relay.to(Rollcall.builder()
                        .registry(line.uri().toString())
                        .discoveryTtl(SoakConfig.DISCOVERY_TTL)
                        .retainLostInstances(SoakConfig.LOST_RETAINED))
                .lease(SoakConfig.TTL, SoakConfig.HEARTBEAT)
                .start();
    }

    URI uri() {
        return relay.uri();
    }

    void slowsLine(ExecutorService threads) {
        isSlow = true;
        threads.execute(() -> {
            try {
                while (isSlow) {
                    line.stall();
                    Delay.of(PASSES);
                    line.heal();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Restores the uplink to full speed within one forwarding interval. */
    void healsLine() {
        isSlow = false;
    }

    @Override
    public void close() {
        healsLine();
        relay.close();
        line.close();
    }
}
