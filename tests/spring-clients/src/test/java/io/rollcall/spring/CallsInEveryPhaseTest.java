package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import feign.Response;
import feign.Util;
import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.http.RollcallBalanced;
import io.rollcall.spring.testing.Fleet;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Calls a known service and a new service with each client, in each phase of one application's life. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
class CallsInEveryPhaseTest {
    /** The body exceeds the clients' buffers, so a closed client cannot deliver it by chance. */
    private static final String BODY = "x".repeat(20_000);

    private static final String KNOWN_SERVICE = "known";
    private static final Map<String, List<String>> OUTCOMES = new ConcurrentHashMap<>();

    enum Phase {
        CONSTRUCTOR,
        POST_CONSTRUCT,
        RUNNER,
        CLOSED_EVENT,
        LIFECYCLE_STOP,
        AWAITED_TASK,
        PRE_DESTROY
    }

    enum Client {
        OKHTTP,
        JDK,
        REST_CLIENT,
        WEB_CLIENT,
        CLOUD_REST_CLIENT,
        CLOUD_WEB_CLIENT,
        CLOUD_REST_TEMPLATE,
        FEIGN,
        DISCOVERY_CLIENT;

        /** Spring Cloud balances a RestTemplate only after all singletons exist, also without Rollcall. */
        boolean isAvailableIn(Phase phase) {
            return this != CLOUD_REST_TEMPLATE || phase.compareTo(Phase.RUNNER) >= 0;
        }
    }

    @BeforeAll
    static void startAndStopApplication() {
        try (MockRegistry registry = Fleet.registry();
                HttpInstance server = HttpInstance.start(
                        KNOWN_SERVICE, "k-1", exchange -> HttpInstance.sendResponse(exchange, 200, BODY))) {
            ServiceInstance instance = server.instance().build();
            Stream<String> newServices = Stream.of(Phase.values())
                    .flatMap(phase -> clientsIn(phase).map(client -> newService(phase, client)));
            Stream.concat(Stream.of(KNOWN_SERVICE), newServices)
                    .forEach(service ->
                            registry.register(RegistrationRequest.of(service, instance.host(), instance.port())
                                    .build()));

            new SpringApplicationBuilder(Application.class)
                    .web(WebApplicationType.NONE)
                    .properties(LongTimeouts.properties(registry.uri()))
                    .run()
                    .close();
        }
    }

    /**
     * Fault: During shutdown, a process aborts outgoing calls that its remaining requests depend on (armeria#5470,
     * scalecube-services#965).
     */
    @ParameterizedTest
    @MethodSource("phasesAndClients")
    void callsKnownAndNewService(Phase phase, Client client) {
        assertThat(OUTCOMES.get(newService(phase, client))).containsExactly("ok", "ok");
    }

    static Stream<Arguments> phasesAndClients() {
        return Stream.of(Phase.values()).flatMap(phase -> clientsIn(phase).map(client -> Arguments.of(phase, client)));
    }

    private static Stream<Client> clientsIn(Phase phase) {
        return Stream.of(Client.values()).filter(client -> client.isAvailableIn(phase));
    }

    private static String newService(Phase phase, Client client) {
        return "new-" + phase.ordinal() + "-" + client.ordinal();
    }

    @EnableAutoConfiguration
    @EnableFeignClients(clients = FeignService.class)
    @Import({OlderBean.class, Clients.class, Caller.class})
    static class Application {
        @Bean
        @LoadBalanced
        RestClient.Builder cloudRestClient() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder cloudWebClient() {
            return WebClient.builder();
        }

        @Bean
        @LoadBalanced
        RestTemplate cloudRestTemplate() {
            return new RestTemplate();
        }
    }

    @FeignClient(KNOWN_SERVICE)
    interface FeignService {
        @GetMapping
        Response get(URI url);
    }

    /** A pool that Spring creates before Rollcall, and therefore destroys later. */
    static class OlderBean extends ThreadPoolTaskExecutor {
        volatile Clients clients;

        OlderBean() {
            setWaitForTasksToCompleteOnShutdown(true);
            setAwaitTerminationMillis(AWAIT_TIMEOUT.toMillis());
        }

        @PreDestroy
        void flush() {
            clients.callServices(Phase.PRE_DESTROY);
            execute(() -> clients.callServices(Phase.AWAITED_TASK));
        }
    }

    static class Caller implements CommandLineRunner, SmartLifecycle {
        private final Clients clients;
        private volatile boolean running;

        Caller(OlderBean olderBean, Clients clients) {
            this.clients = clients;
            olderBean.clients = clients;
            clients.callServices(Phase.CONSTRUCTOR);
        }

        @PostConstruct
        void initialize() {
            clients.callServices(Phase.POST_CONSTRUCT);
        }

        @Override
        public void run(String... arguments) {
            clients.callServices(Phase.RUNNER);
        }

        @EventListener(condition = "event.applicationContext.parent == null")
        void onClosed(ContextClosedEvent event) {
            clients.callServices(Phase.CLOSED_EVENT);
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            clients.callServices(Phase.LIFECYCLE_STOP);
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return Integer.MIN_VALUE;
        }
    }

    record Clients(
            @RollcallBalanced OkHttpClient okHttp,
            @RollcallBalanced HttpClient jdk,
            @RollcallBalanced RestClient.Builder restClient,
            @RollcallBalanced WebClient.Builder webClient,
            @LoadBalanced RestClient.Builder cloudRestClient,
            @LoadBalanced WebClient.Builder cloudWebClient,
            RestTemplate cloudRestTemplate,
            FeignService feign,
            DiscoveryClient discovery) {

        Clients {
            // Spring stops Reactor Netty's event loops before it destroys beans, which also fails a plain WebClient.
            webClient.clientConnector(new JdkClientHttpConnector());
            cloudWebClient.clientConnector(new JdkClientHttpConnector());
        }

        void callServices(Phase phase) {
            clientsIn(phase).forEach(client -> {
                String service = newService(phase, client);
                OUTCOMES.put(service, List.of(tryCall(client, KNOWN_SERVICE), tryCall(client, service)));
            });
        }

        private String tryCall(Client client, String service) {
            try {
                String body = fetchBody(client, URI.create("http://" + service + "/"));
                return body.equals(BODY) ? "ok" : body;
            } catch (IOException | InterruptedException | RuntimeException e) {
                return e.toString();
            }
        }

        private String fetchBody(Client client, URI url) throws IOException, InterruptedException {
            return switch (client) {
                case OKHTTP ->
                    okHttp.newCall(new Request.Builder().url(url.toURL()).build())
                            .execute()
                            .body()
                            .string();
                case JDK ->
                    jdk.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString())
                            .body();
                case REST_CLIENT -> fetchBody(restClient.build(), url);
                case WEB_CLIENT -> fetchBody(webClient.build(), url);
                case CLOUD_REST_CLIENT -> fetchBody(cloudRestClient.build(), url);
                case CLOUD_WEB_CLIENT -> fetchBody(cloudWebClient.build(), url);
                case CLOUD_REST_TEMPLATE -> cloudRestTemplate.getForObject(url, String.class);
                case FEIGN -> Util.toString(feign.get(url).body().asReader(StandardCharsets.UTF_8));
                case DISCOVERY_CLIENT ->
                    new RestTemplate()
                            .getForObject(
                                    discovery.getInstances(url.getHost()).get(0).getUri(), String.class);
            };
        }

        private static String fetchBody(RestClient client, URI url) {
            return client.get().uri(url).retrieve().body(String.class);
        }

        private static String fetchBody(WebClient client, URI url) {
            return client.get().uri(url).retrieve().bodyToMono(String.class).block(AWAIT_TIMEOUT);
        }
    }
}
