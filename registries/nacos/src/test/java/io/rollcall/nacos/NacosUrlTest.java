package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NacosUrlTest {

    /** The server removes an instance three minutes after its last heartbeat, regardless of the requested TTL. */
    @Test
    void rejectsTtlAboveServerLimit() {
        assertThat(NacosUrl.of(URI.create("nacos://127.0.0.1?ttl=90s")).ttl()).isEqualTo(Duration.ofSeconds(90));

        assertThatThrownBy(() -> NacosUrl.of(URI.create("nacos://127.0.0.1?ttl=10m")))
                .hasMessageContaining("ttl")
                .hasMessageContaining("90s");
    }
}
