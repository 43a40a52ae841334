package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.security.Credentials;
import io.rollcall.time.TimeSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GossipUrlTest {
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZg==";

    private static GossipUrl url(String text) {
        return GossipUrl.of(URI.create(text));
    }

    @ParameterizedTest
    @CsvSource({
        "gossip:///, 16, gossip:",
        "gossip://127.0.0.1, 16, gossip:",
        "gossip://127.0.0.1:8000, 1, gossip://127.0.0.1:8000",
        "gossip://[::1]:8000?profile=local, 1, gossip://[::1]:8000",
    })
    void fleetOfThisMachineNeedsNoKey(String text, int seeds, String name) {
        GossipUrl url = url(text);

        assertThat(url.isLocal()).isTrue();
        assertThat(url.seeds()).hasSize(seeds);
        assertThat(url).hasToString(name);
    }

    @Test
    void multiHostClusterRequiresKeyOrUnencryptedOption(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("key"), KEY + "\n");
        String seeds = "gossip://10.0.0.1,seeds.example:8000";

        assertThatThrownBy(() -> url(seeds)).hasMessageContaining("keyFile=FILE");
        assertThatThrownBy(() -> url("gossip:///?advertise=eth0")).hasMessageContaining("keyFile=FILE");
        assertThat(url(seeds + "?unencrypted=true").keys()).isNull();
        assertThat(url(seeds + "?keyFile=" + UrlPaths.encoded(file)))
                .hasToString("gossip://10.0.0.1:7946,seeds.example:8000");
    }

    @Test
    void rejectsInvalidKey(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("key"), "c2hvcnQ=");

        assertThatThrownBy(() -> url("gossip://10.0.0.1?keyFile=" + UrlPaths.encoded(file)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("expected: 16, 24 or 32 bytes in Base64");
        assertThatThrownBy(() -> url("gossip://10.0.0.1?keyFile=" + UrlPaths.encoded(folder.resolve("missing"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cannot be read");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gossip://127.0.0.1/path",
                "gossip://127.0.0.1,,localhost",
                "gossip:///?port=0",
                "gossip:///?port=65536",
                "gossip:///?profile=fast",
                "gossip:///?probe=5",
                "gossip:///?probe=1ms",
                "gossip:///?probeTimeout=1s",
                "gossip:///?suspicion=0",
                "gossip:///?name=a%20b",
                "gossip:///?ttl=1s",
                "gossips://127.0.0.1"
            })
    void rejectsInvalidUrl(String text) {
        assertThatThrownBy(() -> url(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("registry: ")
                .hasMessageFindingMatch("expected: | must ");
    }

    @Test
    void timingOptionsOverrideProfile() {
        GossipTiming timing = url("gossip:///?profile=local&probe=2s&probeTimeout=900ms&suspicion=5&gossipTo=4")
                .timing();

        assertThat(timing.probeInterval()).isEqualTo(Duration.ofSeconds(2));
        assertThat(timing.probeTimeout()).isEqualTo(Duration.ofMillis(900));
        assertThat(timing.suspicionMultiplier()).isEqualTo(5);
        assertThat(timing.fanout()).isEqualTo(4);
        assertThat(timing.gossipInterval()).isEqualTo(GossipTiming.LOCAL.gossipInterval());
        assertThat(url("gossip:///?profile=wan").timing()).isEqualTo(GossipTiming.WAN);
    }

    @Test
    void rejectsCredentials() {
        BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofSeconds(1))
                .withCredentials(Credentials.basic("user", "s3cret"));

        assertThatThrownBy(() -> new GossipRegistryProvider().create(URI.create("gossip:///"), context))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("keyFile")
                .hasMessageNotContaining("s3cret");
    }
}
