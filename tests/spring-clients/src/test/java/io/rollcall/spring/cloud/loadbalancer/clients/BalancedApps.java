package io.rollcall.spring.cloud.loadbalancer.clients;

import com.sun.net.httpserver.HttpExchange;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.SenderContext;
import io.rollcall.Rollcall;
import io.rollcall.event.CallAttemptEvent;
import io.rollcall.event.RollcallListener;
import io.rollcall.metrics.RollcallObservations;
import io.rollcall.mock.MockRegistry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.spring.testing.RecordedLifecycle;
import io.rollcall.spring.testing.SecondVersion;
import io.rollcall.testing.Latest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.springframework.cloud.client.loadbalancer.RestTemplateCustomizer;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * An application with all clients, and both gateways, each started once for all tests, when one needs it, with one
 * registry.
 */
final class BalancedApps implements AutoCloseable {
    private final MockRegistry registry = Fleet.registry();
    private final ConfigurableApplicationContext clients = ClientsApplication.start(registry.uri(), Recording.class);
    private final Map<ClientKind, ConfigurableApplicationContext> gateways = new ConcurrentHashMap<>();

    /** For the parameter of a test's constructor. */
    static final class Started implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == BalancedApps.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot()
                    .getStore(ExtensionContext.Namespace.GLOBAL)
                    .computeIfAbsent(BalancedApps.class, key -> new BalancedApps(), BalancedApps.class);
        }
    }

    MockRegistry registry() {
        return registry;
    }

    TestedClient client(ClientKind kind) {
        return ClientsApplication.client(kind, app(kind));
    }

    /** Returns the port of a gateway. */
    String port(ClientKind gateway) {
        return app(gateway).getEnvironment().getRequiredProperty("local.server.port");
    }

    /** Builds balanced clients. */
    RestClient.Builder restClient() {
        return clients.getBean(RestClient.Builder.class);
    }

    /** Returns a RestTemplate that is balanced like a {@code @LoadBalanced} bean. */
    RestTemplate restTemplate(ClientHttpRequestFactory library) {
        RestTemplate template = new RestTemplate(library);
        template.setErrorHandler(response -> false);
        clients.getBean(RestTemplateCustomizer.class).customize(template);
        return template;
    }

    /** Builds balanced clients that do not block. */
    WebClient.Builder webClient() {
        return clients.getBean(WebClient.Builder.class);
    }

    /** Builds clients over Rollcall's own. */
    RestClient.Builder ownRestClient() {
        return clients.getBean("rollcallRestClientBuilder", RestClient.Builder.class);
    }

    /** The same, without blocking, over the library that Boot chooses. */
    WebClient.Builder ownWebClient() {
        return clients.getBean("rollcallWebClientBuilder", WebClient.Builder.class);
    }

    /** Rollcall's own clients, and those of {@code @RollcallBalanced} builders: over the own ones, and over others. */
    Map<String, TestedClient> ofRollcall() {
        Rollcall rollcall = clients.getBean(Rollcall.class);
        RestClient.Builder rest = ownRestClient();
        return Map.of(
                "Rollcall.httpClient()",
                ClientsApplication.client(rollcall.httpClient()),
                "Rollcall.javaHttpClient()",
                ClientsApplication.client(rollcall.javaHttpClient()),
                "@RollcallBalanced RestClient",
                ClientsApplication.client(rest.build()),
                "@RollcallBalanced RestClient over URLConnection",
                ClientsApplication.client(rest.clone()
                        .requestFactory(new SimpleClientHttpRequestFactory())
                        .build()),
                "@RollcallBalanced WebClient",
                ClientsApplication.client(ownWebClient().build()));
    }

    /** What balances the calls of a client of this kind. */
    Rollcall rollcall(ClientKind kind) {
        return app(kind).getBean(Rollcall.class);
    }

    private ConfigurableApplicationContext app(ClientKind kind) {
        return switch (kind) {
            case GATEWAY ->
                gateways.computeIfAbsent(kind, first -> WebFluxGateway.start(registry.uri(), Recording.class));
            case GATEWAY_MVC ->
                gateways.computeIfAbsent(kind, first -> WebMvcGateway.start(registry.uri(), Recording.class));
            default -> clients;
        };
    }

    /** What the life cycle bean was called with, for calls of this kind to {@code service}. */
    List<String> lifecycle(ClientKind kind, String service) {
        return app(kind).getBean(RecordedLifecycle.class).calls(service);
    }

    /** The observations of calls of this kind to {@code service}. */
    List<Observation.Context> observations(ClientKind kind, String service) {
        return app(kind).getBean(Observations.class).stopped.stream()
                .filter(context -> service.equals(value(context, "service")))
                .toList();
    }

    /** The value of this key, or null. */
    static @Nullable String value(Observation.Context context, String key) {
        return context.getAllKeyValues().stream()
                .filter(value -> value.getKey().equals(key))
                .map(KeyValue::getValue)
                .findFirst()
                .orElse(null);
    }

    /** The attempts of calls of this kind to {@code service}. */
    List<CallAttemptEvent> attempts(ClientKind kind, String service) {
        return app(kind).getBean(Attempts.class).events.stream()
                .filter(attempt -> attempt.instance().service().equals(service))
                .toList();
    }

    /** The bytes that calls of this kind have sent to {@code service} and received from it. */
    long transferred(ClientKind kind, String service) {
        LongAdder known = app(kind).getBean(Attempts.class).bytes.get(service);
        return known == null ? 0 : known.sum();
    }

    @Override
    public void close() {
        clients.close();
        gateways.values().forEach(ConfigurableApplicationContext::close);
        registry.close();
    }

    /** Records all attempts. */
    private static final class Attempts implements RollcallListener {
        private final List<CallAttemptEvent> events = new Latest<>();
        private final Map<String, LongAdder> bytes = new ConcurrentHashMap<>();

        @Override
        public void onTransferred(ServiceInstance instance, long more) {
            bytes.computeIfAbsent(instance.service(), first -> new LongAdder()).add(more);
        }

        @Override
        public void onCallAttempt(CallAttemptEvent event) {
            if (!event.instance().service().equals(KilledInstancesTest.SERVICE)) {
                events.add(event);
            }
        }
    }

    /** Whether the observation has not ended whose header {@code request} carries, as a tracer's would. */
    boolean isTraceOpen(ClientKind kind, HttpExchange request) {
        String span = request.getRequestHeaders().getFirst(Observations.HEADER);
        return span != null && app(kind).getBean(Observations.class).open.contains(span);
    }

    /** Records the observations of calls, and marks requests as tracers do. */
    private static final class Observations implements ObservationHandler<Observation.Context> {
        private static final String HEADER = "x-span";

        private final List<Observation.Context> stopped = new Latest<>();
        private final Set<String> open = ConcurrentHashMap.newKeySet();

        @Override
        @SuppressWarnings("unchecked")
        public void onStart(Observation.Context context) {
            if (context instanceof SenderContext<?> sender && sender.getCarrier() != null) {
                SenderContext<Object> carrying = (SenderContext<Object>) sender;
                String span = UUID.randomUUID().toString();
                open.add(span);
                sender.put(HEADER, span);
                carrying.getSetter().set(carrying.getCarrier(), HEADER, span);
            }
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStop(Observation.Context context) {
            open.remove(context.getOrDefault(HEADER, ""));
            if (RollcallObservations.NAME.equals(context.getName())) {
                stopped.add(context);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @LoadBalancerClient(name = OwnSupplierTest.SERVICE, configuration = SecondVersion.class)
    static class Recording {
        @Bean
        Observations observations() {
            return new Observations();
        }

        @Bean
        RecordedLifecycle lifecycle() {
            return new RecordedLifecycle();
        }

        @Bean
        Attempts attempts() {
            return new Attempts();
        }

        @Bean
        RollcallBuilderCustomizer recording(Attempts attempts) {
            return rollcall -> rollcall.listener(attempts);
        }
    }
}
