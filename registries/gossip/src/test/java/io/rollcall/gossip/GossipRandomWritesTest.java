package io.rollcall.gossip;

import io.rollcall.testing.RandomWritesContract;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Runs the random test of registrations with a Serf agent as the seed. */
class GossipRandomWritesTest extends RandomWritesContract {
    @AutoClose
    private SerfAgent seed;

    @BeforeAll
    void start() {
        seed = SerfAgent.start("seed");
    }

    @Override
    protected URI url(int endpoint) {
        return seed.uri();
    }

    @Override
    protected int requestsPerHeartbeat() {
        return 1;
    }

    @Override
    protected boolean usesHttp() {
        return false;
    }

    @Override
    protected Duration ttl() {
        return Duration.ofSeconds(30);
    }
}
