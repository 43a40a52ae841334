package io.rollcall.spring.cloud.loadbalancer.feign;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import feign.Client;
import feign.DefaultClient;
import feign.Request;
import feign.Response;
import feign.RetryableException;
import io.rollcall.Rollcall;
import io.rollcall.http.ServiceCallException;
import io.rollcall.mock.MockRegistry;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.spring.testing.RecordedLifecycle;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.aop.support.RootClassFilter;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignAutoConfiguration;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.FeignLoadBalancerAutoConfiguration;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;

class RollcallFeignTest {
    private final MockRegistry registry = Fleet.registry();
    private final Fleet users = Fleet.start(registry, "user-service", "1.0.0", "1.0.0");
    private final ApplicationContextRunner app = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RollcallAutoConfiguration.class,
                    RollcallLoadBalancerAutoConfiguration.class,
                    RollcallFeignAutoConfiguration.class,
                    org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration.class,
                    BlockingLoadBalancerClientAutoConfiguration.class,
                    LoadBalancerAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    SimpleDiscoveryClientAutoConfiguration.class,
                    FeignAutoConfiguration.class,
                    FeignLoadBalancerAutoConfiguration.class))
            .withUserConfiguration(Clients.class)
            .withPropertyValues(LongTimeouts.properties(registry.uri()))
            .withPropertyValues(
                    "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://"
                            + users.instance(2).instance().build().authority(),
                    "test.fixed=http://" + users.instance(2).instance().build().authority());

    @AfterEach
    void stop() {
        users.close();
        registry.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "org.springframework.retry"})
    void isUsedWithAndWithoutSpringRetry(String hiddenPackage) {
        users.kill(1);
        app.withClassLoader(new FilteredClassLoader(hiddenPackage)).run(context -> {
            assertThat(context.getBean(Client.class)).isInstanceOf(RollcallFeignClient.class);
            for (int i = 0; i < 4; i++) {
                assertThat(readBody(context.getBean(Users.class).get())).isEqualTo("u-2");
            }
        });
    }

    @Test
    void aspectOnTheClientRunsOncePerCall() {
        List<String> advisedMethods = new ArrayList<>();
        NameMatchMethodPointcutAdvisor aspect = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
            advisedMethods.add(call.getMethod().getName());
            return call.proceed();
        });
        aspect.setClassFilter(new RootClassFilter(Client.class));
        aspect.setMappedName("execute");
        users.kill(1);
        app.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                .withBean(Advisor.class, () -> aspect, bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE))
                .run(context -> {
                    assertThat(readBody(context.getBean(Users.class).get())).isEqualTo("u-2");
                    assertThat(readBody(context.getBean(Users.class).get())).isEqualTo("u-2");

                    assertThat(advisedMethods).hasSize(2);
                });
    }

    @Test
    void lifecycleIsCalledForEachAttempt() {
        users.kill(1);
        app.withBean(RecordedLifecycle.class).run(context -> {
            RecordedLifecycle lifecycle = context.getBean(RecordedLifecycle.class);
            while (!lifecycle.calls().contains("FAILED u-1")) {
                readBody(context.getBean(Users.class).get());
            }

            List<String> calls = lifecycle.calls();
            assertThat(calls.subList(calls.size() - 6, calls.size()))
                    .containsExactly(
                            "start", "request u-1", "FAILED u-1", "start", "request u-2", "SUCCESS u-2 200 OK");
        });
    }

    @ParameterizedTest
    @CsvSource({"1s, 1001", "3s, 2001", "9s, 3001", "60s, 10000"})
    void connectTimeoutLeavesTimeForAnotherInstance(String timeout, int expectedMillis) {
        List<Integer> connectTimeouts = new ArrayList<>();
        Client library = (request, options) -> {
            connectTimeouts.add(options.connectTimeoutMillis());
            return Response.builder().request(request).status(200).build();
        };
        app.withPropertyValues("rollcall.defaults.timeout=" + timeout).run(context -> {
            context.getBean(Rollcall.class).service("user-service").awaitInstances(2, AWAIT_TIMEOUT);
            Client client = new RollcallFeignClient(
                    library,
                    library,
                    context.getBean(BalancedServices.class),
                    context.getBean(LoadBalancerClient.class),
                    context.getBean(LoadBalancerClientFactory.class),
                    List.of());
            Request get = Request.create(Request.HttpMethod.GET, "http://user-service/", Map.of(), null, null, null);

            client.execute(get, new Request.Options()).close();

            assertThat(connectTimeouts).containsExactly(expectedMillis);
        });
    }

    @Test
    void attemptLoggerNamesInstanceAndStatusOnceItIsEnabled() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.rollcall.attempts");
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        logger.addAppender(appender);
        users.kill(1);
        app.run(context -> {
            readBody(context.getBean(Users.class).get());
            assertThat(lines).isEmpty();

            logger.setLevel(Level.TRACE);
            try {
                readBody(context.getBean(Users.class).get());
            } finally {
                logger.setLevel(null);
                logger.detachAppender(appender);
            }

            String address = users.instance(2).instance().build().authority();
            assertThat(lines)
                    .anyMatch(
                            line -> line.startsWith("GET http://user-service/... to u-2 " + address + ": status 200"));
        });
    }

    @Test
    void returns503IfServiceHasNoInstance() {
        app.run(context -> {
            try (Response response = context.getBean(MissingService.class).get()) {
                assertThat(response.status()).isEqualTo(503);
                assertThat(readBody(response)).contains("no instance of no-such-service may take this request");
            }
        });
    }

    @Test
    void exceptionListsTheInstancesThatWereTried() {
        users.kill(1);
        users.kill(2);
        app.run(context -> assertThatThrownBy(
                        () -> readBody(context.getBean(Users.class).get()))
                .isInstanceOf(RetryableException.class)
                .cause()
                .isInstanceOf(ServiceCallException.class)
                .hasMessageContaining("u-1 127.0.0.1")
                .hasMessageContaining("u-2 127.0.0.1"));
    }

    @Test
    void transformersSeeTheRequestThatGoesToTheInstance() {
        List<String> urls = new ArrayList<>();
        app.withBean(LoadBalancerFeignRequestTransformer.class, () -> (request, instance) -> {
                    urls.add(request.url());
                    return request;
                })
                .run(context -> {
                    readBody(context.getBean(Users.class).get());

                    assertThat(urls).singleElement().asString().startsWith("http://127.0.0.1:");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "org.springframework.retry"})
    void delegatesExcludedServicesToSpring(String hiddenPackage) {
        app.withClassLoader(new FilteredClassLoader(hiddenPackage))
                .run(context -> assertThat(
                                readBody(context.getBean(Legacy.class).get()))
                        .isEqualTo("u-2"));
    }

    @Test
    void clientsWithAFixedUrlAreNotBalanced() {
        users.kill(1);
        app.withBean(RecordedLifecycle.class).run(context -> {
            assertThat(readBody(context.getBean(Fixed.class).get())).isEqualTo("u-2");
            assertThat(context.getBean(RecordedLifecycle.class).calls()).isEmpty();
        });
    }

    @Test
    void leavesCustomClientUnchanged() {
        Client customClient = (request, options) ->
                Response.builder().request(request).status(204).build();
        app.withBean("own", Client.class, () -> customClient)
                .run(context -> assertThat(context.getBean(Client.class)).isSameAs(customClient));
    }

    record EagerPostProcessor(Users users) implements BeanPostProcessor {}

    @Test
    void clientFromConfigurationClassKeepsItsTransformerAndGetsTheTimeout() {
        app.withPropertyValues("rollcall.defaults.timeout=20s").run(context -> {
            Response response = context.getBean(Configured.class).get();

            assertThat(readBody(response)).isEqualTo("[x-signature] 20001");
        });
    }

    @Test
    void retriesWithClientThatWasCreatedEarly() {
        users.kill(1);

        app.withBean(EagerPostProcessor.class)
                .withClassLoader(new FilteredClassLoader("org.springframework.retry"))
                .run(context -> {
                    for (int i = 0; i < 4; i++) {
                        assertThat(readBody(context.getBean(Users.class).get())).isEqualTo("u-2");
                    }
                });
    }

    @Test
    void subclassKeepsRunningAndGetsTheTimeout() {
        app.withUserConfiguration(SubclassConfiguration.class)
                .withPropertyValues("rollcall.defaults.timeout=20s")
                .run(context -> {
                    assertThat(readBody(context.getBean(Users.class).get())).startsWith("u-");
                    assertThat(context.getBean(RecordingSubclass.class).readTimeouts)
                            .singleElement()
                            .satisfies(millis -> assertThat(millis).isBetween(1, 20_001));
                });
    }

    static class RecordingSubclass extends FeignBlockingLoadBalancerClient {
        final List<Integer> readTimeouts = new ArrayList<>();

        RecordingSubclass(LoadBalancerClient client, LoadBalancerClientFactory factory) {
            super(new DefaultClient(null, null), client, factory, List.of());
        }

        @Override
        public Response execute(Request request, Request.Options options) throws IOException {
            readTimeouts.add(options.readTimeoutMillis());
            return super.execute(request, options);
        }
    }

    static class SubclassConfiguration {
        @Bean
        RecordingSubclass subclass(LoadBalancerClient client, LoadBalancerClientFactory factory) {
            return new RecordingSubclass(client, factory);
        }
    }

    static class OwnClientConfiguration {
        @Bean
        Client ownClient(LoadBalancerClient client, LoadBalancerClientFactory factory) {
            Client echo = (request, options) -> Response.builder()
                    .request(request)
                    .status(200)
                    .body(request.headers().keySet() + " " + options.readTimeoutMillis(), StandardCharsets.UTF_8)
                    .build();
            LoadBalancerFeignRequestTransformer sign = (request, instance) -> Request.create(
                    request.httpMethod(),
                    request.url(),
                    Map.of("x-signature", List.of("a")),
                    null,
                    null,
                    request.requestTemplate());
            return new FeignBlockingLoadBalancerClient(echo, client, factory, List.of(sign));
        }
    }

    @FeignClient(name = "user-service", contextId = "configured", configuration = OwnClientConfiguration.class)
    interface Configured {
        @GetMapping("/")
        Response get();
    }

    @Test
    void canBeDisabled() {
        app.withPropertyValues("rollcall.loadbalancer.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RollcallFeignClient.class));
    }

    @Test
    void feignIsOptional() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("feign", "org.springframework.cloud.openfeign"))
                .withConfiguration(AutoConfigurations.of(
                        RollcallAutoConfiguration.class,
                        RollcallLoadBalancerAutoConfiguration.class,
                        RollcallFeignAutoConfiguration.class,
                        org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration.class))
                .withPropertyValues(LongTimeouts.properties(registry.uri()))
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static String readBody(Response response) throws IOException {
        try (response) {
            return new String(response.body().asInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableFeignClients(clients = {Users.class, MissingService.class, Legacy.class, Fixed.class, Configured.class})
    static class Clients {}

    @FeignClient("user-service")
    interface Users {
        @GetMapping("/")
        Response get();
    }

    @FeignClient("no-such-service")
    interface MissingService {
        @GetMapping("/")
        Response get();
    }

    @FeignClient("legacy")
    interface Legacy {
        @GetMapping("/")
        Response get();
    }

    @FeignClient(name = "fixed", url = "${test.fixed}")
    interface Fixed {
        @GetMapping("/")
        Response get();
    }
}
