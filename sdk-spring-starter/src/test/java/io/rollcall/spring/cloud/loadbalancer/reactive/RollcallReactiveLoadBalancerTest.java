package io.rollcall.spring.cloud.loadbalancer.reactive;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.spring.testing.RecordedLifecycle;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.simple.reactive.SimpleReactiveDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerBeanPostProcessorAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

class RollcallReactiveLoadBalancerTest {

    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0", "1.0.0");
    private final CountDownLatch testFinished = new CountDownLatch(1);
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallReactiveLoadBalancerAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    ReactorLoadBalancerClientAutoConfiguration.class,
                    LoadBalancerBeanPostProcessorAutoConfiguration.class))
            .withUserConfiguration(Clients.class)
            .withPropertyValues(LongTimeouts.properties(registry.uri()));

    @AfterEach
    void stop() {
        testFinished.countDown();
        users.close();
        registry.close();
    }

    @Test
    void lifecycleIsCalledForEachAttempt() {
        users.kill(1);
        app.withBean(RecordedLifecycle.class).run(context -> {
            RecordedLifecycle lifecycle = context.getBean(RecordedLifecycle.class);
            while (!lifecycle.calls().contains("FAILED u-1")) {
                get(context, "user-service");
            }

            List<String> calls = lifecycle.calls();
            assertThat(calls.subList(calls.size() - 6, calls.size()))
                    .containsExactly(
                            "start", "request u-1", "FAILED u-1", "start", "request u-2", "SUCCESS u-2 200 OK");
        });
    }

    @Test
    void returns503IfServiceHasNoInstance() {
        app.withBean(RecordedLifecycle.class).run(context -> {
            assertThatThrownBy(() -> get(context, "no-such-service"))
                    .isInstanceOf(WebClientResponseException.ServiceUnavailable.class);
            assertThat(context.getBean(RecordedLifecycle.class).calls()).containsExactly("start", "DISCARD nobody");
        });
    }

    @Test
    void exceptionListsTheInstancesThatWereTried() {
        users.kill(1);
        users.kill(2);
        app.run(context -> assertThatThrownBy(() -> get(context, "user-service"))
                .isInstanceOf(WebClientRequestException.class)
                .cause()
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("u-1 127.0.0.1")
                .hasMessageContaining("u-2 127.0.0.1"));
    }

    @Test
    void streamedBodyIsSentOnce() {
        Fleet fleet = Fleet.start(registry, "breaking");
        fleet.add("1.0.0", HttpInstance::dropConnection);
        fleet.add("1.0.0", HttpInstance::dropConnection);
        app.run(context -> {
            assertThatThrownBy(() -> put(context, Flux.just("a", "b"))).isInstanceOf(WebClientRequestException.class);
            assertThat(fleet.requests()).isEqualTo(1);
        });
        fleet.close();
    }

    @Test
    void replaysValueBodyOnRetry() {
        Fleet fleet = Fleet.start(registry, "breaking");
        fleet.add("1.0.0", HttpInstance::dropConnection);
        fleet.add("1.0.0", HttpInstance::dropConnection);
        app.run(context -> {
            assertThatThrownBy(() -> context.getBean(WebClient.Builder.class)
                            .build()
                            .put()
                            .uri("http://breaking/")
                            .bodyValue("ab")
                            .retrieve()
                            .toBodilessEntity()
                            .block(AWAIT_TIMEOUT))
                    .isInstanceOf(WebClientRequestException.class)
                    .hasCauseInstanceOf(ServiceCallException.class);
            assertThat(fleet.requests()).isEqualTo(3); // The third attempt returns to the second instance.
        });
        fleet.close();
    }

    @Test
    void retriesUnconsumedStreamedBodyOnAnotherInstance() {
        users.kill(1);
        app.run(context -> {
            List<String> instanceIds = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                instanceIds.add(context.getBean(WebClient.Builder.class)
                        .build()
                        .put()
                        .uri("http://user-service/")
                        .body(oneShotBody("a", "b"))
                        .retrieve()
                        .bodyToMono(String.class)
                        .block(AWAIT_TIMEOUT));
            }
            assertThat(instanceIds).containsOnly("u-2");
        });
    }

    @Test
    void leavesNothingInFlightIfCancelledBetweenAttempts() {
        Fleet fleet = Fleet.start(registry, "full");
        fleet.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        fleet.add("1.0.0", exchange -> HttpInstance.sendResponse(exchange, 503, "busy"));
        List<CallAttemptEvent> attempts = new CopyOnWriteArrayList<>();
        app.withBean(
                        RollcallBuilderCustomizer.class,
                        () -> rollcall -> rollcall.listener(new RollcallListener() {
                            @Override
                            public void onCallAttempt(CallAttemptEvent event) {
                                attempts.add(event);
                            }
                        }))
                .withPropertyValues("rollcall.defaults.retry.backoff.base=1h", "rollcall.defaults.retry.backoff.max=1h")
                .run(context -> {
                    Disposable call = context.getBean(WebClient.Builder.class)
                            .build()
                            .get()
                            .uri("http://full/")
                            .retrieve()
                            .toBodilessEntity()
                            .subscribe();
                    await().until(() -> attempts.size() == 1 && inFlight(context, "full") == 1);
                    call.dispose();

                    // Another thread may still be completing the first attempt or starting the backoff.
                    await().until(() -> inFlight(context, "full") == 0);
                });
        fleet.close();
    }

    @Test
    void doesNotCountCancelledCall() {
        CountDownLatch requestReceived = new CountDownLatch(1);
        Fleet fleet = Fleet.start(registry, "slow");
        fleet.add("1.0.0", exchange -> {
            requestReceived.countDown();
            awaitTestEnd();
        });
        app.withBean(RecordedLifecycle.class).run(context -> {
            Disposable call = context.getBean(WebClient.Builder.class)
                    .build()
                    .get()
                    .uri("http://slow/")
                    .retrieve()
                    .bodyToMono(String.class)
                    .subscribe();
            requestReceived.await();
            call.dispose();

            await().untilAsserted(() -> assertThat(
                            context.getBean(RecordedLifecycle.class).calls())
                    .containsExactly("start", "request u-1", "FAILED u-1"));
            await().until(() -> inFlight(context, "slow") == 0);
        });
        fleet.close();
    }

    @Test
    void retriesOnAnotherInstanceAfterAttemptTimeout() {
        Fleet fleet = Fleet.start(registry, "slow");
        fleet.add("1.0.0", exchange -> awaitTestEnd());
        fleet.add("1.0.0");
        app.run(context -> {
            get(context, "user-service"); // Warms up the client.
            context.getBean(Rollcall.class)
                    .service("slow")
                    .setPolicy(ServicePolicy.builder()
                            .strategy("round-robin")
                            .attemptTimeout(Duration.ofSeconds(2))
                            .build());
            for (int call = 0; call < 2; call++) { // On a busy machine, the fast instance may time out too.
                await().ignoreExceptions().until(() -> "u-2".equals(get(context, "slow")));
            }
        });
        fleet.close();
    }

    @Test
    void doesNotBlockEventLoopOnRegistry() throws Exception {
        try (ServerSocket unresponsiveServer = new ServerSocket(0)) {
            app.withPropertyValues(
                            "rollcall.registry=http://127.0.0.1:" + unresponsiveServer.getLocalPort(),
                            "rollcall.request-timeout=5m",
                            "rollcall.discovery.lookup-timeout=5m")
                    .run(context -> {
                        CountDownLatch subscribed = new CountDownLatch(1);
                        WebClient client =
                                context.getBean(WebClient.Builder.class).build();
                        Schedulers.parallel().schedule(() -> {
                            client.get()
                                    .uri("http://unknown/")
                                    .retrieve()
                                    .bodyToMono(String.class)
                                    .subscribe(response -> {}, e -> {});
                            subscribed.countDown();
                        });

                        assertThat(subscribed.await(1, TimeUnit.MINUTES)).isTrue();
                    });
        }
    }

    @Test
    void transformersSeeTheRequestThatGoesToTheInstance() {
        List<ClientRequest> requests = new ArrayList<>();
        app.withBean(LoadBalancerClientRequestTransformer.class, () -> (request, instance) -> {
                    requests.add(request);
                    return request;
                })
                .run(context -> {
                    get(context, "user-service");

                    assertThat(requests)
                            .singleElement()
                            .satisfies(request -> assertThat(request.url()).hasHost("127.0.0.1"));
                });
    }

    @Test
    void addsStickySessionCookieIfConfigured() {
        Fleet fleet = Fleet.start(registry, "one");
        fleet.add(
                "1.0.0",
                exchange -> HttpInstance.sendResponse(
                        exchange,
                        200,
                        String.valueOf(exchange.getRequestHeaders().getFirst("Cookie"))));
        app.withPropertyValues("spring.cloud.loadbalancer.sticky-session.add-service-instance-cookie=true")
                .run(context -> assertThat(get(context, "one")).isEqualTo("sc-lb-instance-id=u-1"));
        fleet.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isUsedWithAndWithoutSpringsRetries(boolean retry) {
        users.kill(1);
        app.withPropertyValues(
                        "spring.cloud.loadbalancer.retry.enabled=" + retry, "rollcall.defaults.retry.enabled=true")
                .run(context -> {
                    assertThat(context.getBeansOfType(LoadBalancedExchangeFilterFunction.class))
                            .hasSize(retry ? 2 : 1);
                    for (int i = 0; i < 4; i++) {
                        assertThat(get(context, "user-service")).isEqualTo("u-2");
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void delegatesExcludedServicesToSpring(boolean retry) {
        int port = users.instance(1).instance().build().port();
        app.withConfiguration(AutoConfigurations.of(
                        UtilAutoConfiguration.class, SimpleReactiveDiscoveryClientAutoConfiguration.class))
                .withPropertyValues(
                        "spring.cloud.loadbalancer.retry.enabled=" + retry,
                        "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:" + port)
                .run(context -> assertThat(get(context, "legacy")).isEqualTo("u-1"));
    }

    @Test
    void isInjectedAsSpringFilter() {
        app.run(context -> assertThat(context.getBean(ReactorLoadBalancerExchangeFilterFunction.class))
                .isInstanceOf(RollcallExchangeFilterFunction.class));
    }

    @Test
    void customFilterTakesPrecedence() {
        app.withBean("own", LoadBalancedExchangeFilterFunction.class, () -> (request, next) -> next.exchange(request))
                .run(context -> assertThat(context).doesNotHaveBean(RollcallExchangeFilterFunction.class));
    }

    @Test
    void canBeDisabled() {
        app.withPropertyValues("rollcall.loadbalancer.enabled=false")
                .run(context ->
                        assertThat(context).hasNotFailed().doesNotHaveBean(RollcallExchangeFilterFunction.class));
    }

    @Test
    void webfluxIsOptional() {
        app.withClassLoader(new FilteredClassLoader("org.springframework.web.reactive"))
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(RollcallReactiveLoadBalancerAutoConfiguration.class));
    }

    private void awaitTestEnd() {
        try {
            testFinished.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a body that allows only one subscription. */
    private static BodyInserter<?, ClientHttpRequest> oneShotBody(String... parts) {
        AtomicBoolean subscribed = new AtomicBoolean();
        Flux<DataBuffer> body = Flux.fromArray(parts)
                .<DataBuffer>map(
                        part -> DefaultDataBufferFactory.sharedInstance.wrap(part.getBytes(StandardCharsets.UTF_8)))
                .doOnSubscribe(subscription -> {
                    if (subscribed.getAndSet(true)) {
                        throw new IllegalStateException("a second subscription");
                    }
                });
        return (request, context) -> request.writeWith(body);
    }

    private static void put(AssertableApplicationContext context, Flux<String> body) {
        context.getBean(WebClient.Builder.class)
                .build()
                .put()
                .uri("http://breaking/")
                .body(body, String.class)
                .retrieve()
                .toBodilessEntity()
                .block(AWAIT_TIMEOUT);
    }

    private static @Nullable String get(AssertableApplicationContext context, String service) {
        return context.getBean(WebClient.Builder.class)
                .build()
                .get()
                .uri("http://" + service + "/")
                .retrieve()
                .bodyToMono(String.class)
                .block(AWAIT_TIMEOUT);
    }

    private static int inFlight(AssertableApplicationContext context, String service) {
        return context.getBean(Rollcall.class).service(service).explain().candidates().stream()
                .mapToInt(c -> Integer.parseInt(c.stats().replaceAll(".*?(\\d+) in flight.*", "$1")))
                .sum();
    }

    @Configuration(proxyBeanMethods = false)
    static class Clients {
        @Bean
        @LoadBalanced
        WebClient.Builder webClientBuilder() {
            return WebClient.builder();
        }
    }
}
