package io.rollcall.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import io.rollcall.time.TimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class BackendContextTest {
    @Test
    void copyKeepsEveryValue() {
        BackendContext.Builder builder = BackendContext.builder(TimeSource.system(), Duration.ofSeconds(1))
                .maxRequestTimeout(Duration.ofSeconds(2))
                .discoveryTtl(Duration.ofSeconds(3))
                .credentials(Credentials.basic("ann", "s3cret"))
                .tls(Tls.builder().build())
                .onInvalidEntries((service, count) -> {})
                .scope(new RegistryScope())
                .threads(new SharedThreads(SharedThreads.DEFAULT.timer(), Runnable::run));

        assertThat(builder.build().toBuilder())
                .usingRecursiveComparison()
                .withEqualsForFieldsMatchingRegexes((copy, original) -> copy == original, ".+")
                .isEqualTo(builder);
    }
}
