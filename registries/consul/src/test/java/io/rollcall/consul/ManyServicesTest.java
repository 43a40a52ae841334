package io.rollcall.consul;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.absent;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.getRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.matching;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static io.rollcall.consul.FakeAgent.list;
import static io.rollcall.consul.FakeAgent.listOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.matching.RequestPatternBuilder;
import io.rollcall.registry.test.RecordingListener;
import io.rollcall.testing.VirtualScheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a backend that is limited to two blocking queries. */
class ManyServicesTest {
    @RegisterExtension
    static final FakeAgent AGENT = new FakeAgent();

    private static final Set<String> SERVICES = Set.of("a", "b", "c", "d");

    /** The clock stands still, because only a connection that closes within two seconds counts as rejected. */
    private final ConsulRegistry backend = TestBackends.withClock(
            new VirtualScheduler(), AGENT.uri(""), new WatchConfig(2, Duration.ofMinutes(5), Duration.ofMillis(100)));

    private final Set<String> servicesInUse = ConcurrentHashMap.newKeySet();
    private final Set<String> pausedServices = ConcurrentHashMap.newKeySet();
    private final RecordingListener listener = new RecordingListener() {
        @Override
        public boolean isInUse(String service) {
            return servicesInUse.contains(service);
        }

        @Override
        public void onPause(String service) {
            pausedServices.add(service);
        }
    };

    @BeforeEach
    void blockQueriesWithIndex() {
        AGENT.stubAll(list(7, "[]").withFixedDelay(600_000));
        AGENT.server().stubFor(any(anyUrl()).withQueryParam("index", absent()).willReturn(list(7, "[]")));
    }

    @AfterEach
    void close() {
        backend.close();
    }

    @Test
    void watchesIdleServicesIfAllFit() {
        backend.watch(Set.of("a", "b"), listener);

        eventually(() -> blockingServices().size() == 2);
        assertThat(pausedServices).isEmpty();
    }

    @Test
    void movesBlockingQueriesToServicesInUse() {
        servicesInUse.addAll(Set.of("a", "b"));
        backend.watch(SERVICES, listener);
        eventually(() -> blockingServices().equals(Set.of("a", "b")));
        assertThat(pausedServices).containsOnly("c", "d");
        assertThat(AGENT.server().findAll(requestsFor("c"))).isEmpty();

        servicesInUse.remove("a");
        servicesInUse.add("c");

        eventually(() -> blockingServices().contains("c"));
        assertThat(pausedServices).contains("a").doesNotContain("b");
        assertThat(listener.ends()).isZero();
    }

    @Test
    void keepsOneQueryIfAllServicesAreIdle() {
        backend.watch(SERVICES, listener);

        eventually(() -> blockingServices().size() == 1);
        assertThat(pausedServices).hasSize(3);
    }

    @Test
    void endsWatchWithoutLoweringLimitIfAllConnectionsAreClosed() {
        AGENT.stubAll(aResponse().withFault(Fault.EMPTY_RESPONSE));

        backend.watch(Set.of("a", "b"), listener);

        eventually(() -> listener.ends() == 1);
        assertThat(pausedServices).isEmpty();
    }

    @Test
    void lowersLimitAndKeepsWatchIfAgentClosesFurtherConnections() {
        servicesInUse.add("a");
        backend.watch(SERVICES, listener);
        eventually(() -> blockingServices().contains("a"));
        AGENT.server()
                .stubFor(listOf("b")
                        .withQueryParam("index", matching("7"))
                        .willReturn(aResponse().withFault(Fault.EMPTY_RESPONSE)));

        servicesInUse.add("b");

        // Only an open watch with a lower limit polls a service. Which of the two it polls is random.
        RequestPatternBuilder poll = getRequestedFor(anyUrl()).withQueryParam("node-meta", matching(".+"));
        eventually(() -> !AGENT.server().findAll(poll).isEmpty());
    }

    @Test
    void lowersLimitAndKeepsWatchIfAgentRespondsWith429() {
        servicesInUse.add("a");
        AGENT.server().stubFor(listOf("b").willReturn(tooManyConnections()));

        backend.watch(Set.of("a", "b"), listener);

        eventually(() -> pausedServices.contains("b") && blockingServices().contains("a"));
        assertThat(listener.ends()).isZero();
    }

    @Test
    void namesAgentSettingIfFetchIsRejected() {
        AGENT.stubAll(tooManyConnections());

        assertThatThrownBy(() -> backend.fetch("a", null)).hasMessageContaining("http_max_conns_per_client");
    }

    private static ResponseDefinitionBuilder tooManyConnections() {
        return aResponse()
                .withStatus(429)
                .withBody("Your IP is issuing too many concurrent connections, please rate limit your calls\n");
    }

    /** Returns the services that have had a blocking query. */
    private static Set<String> blockingServices() {
        return SERVICES.stream()
                .filter(service -> !AGENT.server()
                        .findAll(requestsFor(service).withQueryParam("index", matching("7")))
                        .isEmpty())
                .collect(Collectors.toSet());
    }

    private static RequestPatternBuilder requestsFor(String service) {
        return getRequestedFor(urlPathEqualTo("/v1/health/service/" + service));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().until(condition);
    }
}
