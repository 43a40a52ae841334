package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.security.Credentials;
import io.rollcall.registry.security.Tls;
import io.rollcall.testing.process.ConsulAgent;
import io.rollcall.time.TimeSource;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/** Creates Consul backends for tests that do not need the SDK. */
final class TestBackends {
    static final BackendContext CONTEXT = BackendContext.of(TimeSource.system(), Duration.ofSeconds(60));
    /** Allows no blocking query, so that every service is polled. */
    static final WatchConfig POLLING = new WatchConfig(0, Duration.ofSeconds(10), Duration.ofMillis(50));

    private TestBackends() {}

    static ConsulRegistry of(ConsulAgent agent, String query) {
        return of(agent.uri(query), WatchConfig.of(50));
    }

    static ConsulRegistry of(URI uri, WatchConfig watchConfig) {
        return new ConsulRegistry(ConsulUrl.of(uri), CONTEXT, watchConfig);
    }

    static ConsulRegistry withSecurity(URI uri, Credentials credentials, @Nullable Tls tls) {
        BackendContext context = CONTEXT.withCredentials(credentials).withTls(tls);
        return new ConsulRegistry(ConsulUrl.of(uri), context, WatchConfig.of(50));
    }

    /** Returns a backend that adds the number of dropped entries to {@code invalidCount}. */
    static ConsulRegistry countingInvalidEntries(URI uri, AtomicInteger invalidCount) {
        BackendContext context = CONTEXT.toBuilder()
                .onInvalidEntries((service, count) -> invalidCount.addAndGet(count))
                .build();
        return new ConsulRegistry(ConsulUrl.of(uri), context, WatchConfig.of(50));
    }

    static ConsulRegistry withTimeout(URI uri, Duration requestTimeout) {
        return new ConsulRegistry(
                ConsulUrl.of(uri), BackendContext.of(TimeSource.system(), requestTimeout), WatchConfig.of(50));
    }

    static ConsulRegistry withClock(TimeSource clock, URI uri, WatchConfig watchConfig) {
        return new ConsulRegistry(ConsulUrl.of(uri), BackendContext.of(clock, CONTEXT.requestTimeout()), watchConfig);
    }

    static AbstractThrowableAssert<?, ? extends Throwable> assertKind(Kind kind, ThrowingCallable call) {
        return assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
