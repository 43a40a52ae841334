package io.rollcall.heap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.Rollcall;
import io.rollcall.grpc.RollcallGrpc;
import io.rollcall.testing.process.TestTimeouts;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;

/**
 * Calls the service {@code shop} with one {@link Client}. The arguments are the client's name and Spring properties.
 * Each line of input is a command, {@code ID call PORT...} or {@code ID measure}, and gets the reply {@code ID RESULT}.
 */
@EnableAutoConfiguration
@SuppressWarnings("removal") // Rollcall still supports RestTemplate.
public class CallerApplication {
    private static final URI URL = URI.create("http://shop/orders");
    private static final int BODY_BYTES = 50_000;

    private static volatile List<Integer> springPorts = List.of();

    private interface Sender {
        void send(byte[] body) throws Exception;
    }

    public static void main(String[] args) throws Exception {
        Client client = Client.valueOf(args[0]);
        ApplicationContext app = configure(client).run(args);
        Sender sender = createSender(client, app);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            if (words[1].equals("measure")) {
                System.out.println(words[0] + " " + measureHeap());
            } else {
                List<Integer> ports =
                        Stream.of(words).skip(2).map(Integer::valueOf).toList();
                discoverInstances(app, ports);
                for (int i = 0; i < ports.size(); i++) {
                    sender.send(new byte[BODY_BYTES]);
                }
                System.out.println(words[0] + " done");
            }
        }
        System.exit(0);
    }

    private static SpringApplicationBuilder configure(Client client) {
        SpringApplicationBuilder builder = new SpringApplicationBuilder(CallerApplication.class);
        return switch (client) {
            case WEBFLUX_GATEWAY -> builder.web(WebApplicationType.REACTIVE);
            case MVC_GATEWAY ->
                builder.web(WebApplicationType.SERVLET).properties("spring.http.clients.imperative.factory=jdk");
            default -> builder.web(WebApplicationType.NONE);
        };
    }

    private static void discoverInstances(ApplicationContext app, List<Integer> ports) {
        Rollcall rollcall = app.getBeanProvider(Rollcall.class).getIfAvailable();
        if (rollcall == null) {
            springPorts = ports;
        } else {
            await().atMost(TestTimeouts.AWAIT_TIMEOUT)
                    .until(() -> rollcall.service("shop").instances().stream()
                            .map(instance -> instance.port())
                            .sorted()
                            .toList()
                            .equals(ports));
        }
    }

    private static long measureHeap() {
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }

    private static Sender createSender(Client client, ApplicationContext app) throws Exception {
        return switch (client) {
            case WEBFLUX_GATEWAY, MVC_GATEWAY ->
                sendWith(
                        HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .build(),
                        URI.create("http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port")
                                + "/orders"));
            case WEB_CLIENT -> sendWithWebClient(app, new ReactorClientHttpConnector());
            case WEB_CLIENT_WITH_POOL_SETTINGS ->
                sendWithWebClient(app, new ReactorClientHttpConnector(EvictingPools.createClient()));
            case REST_CLIENT_OVER_REACTOR_NETTY -> sendWithRestClient(app, new ReactorClientHttpRequestFactory());
            case REST_CLIENT_OVER_JETTY -> sendWithRestClient(app, new JettyClientHttpRequestFactory());
            case REST_CLIENT_OVER_JDK -> sendWithRestClient(app, new JdkClientHttpRequestFactory());
            case REST_TEMPLATE_OVER_APACHE ->
                body -> app.getBean(RestTemplate.class).postForLocation(URL, body);
            case FEIGN ->
                body -> app.getBean(feign.Client.class)
                        .execute(
                                feign.Request.create(
                                        feign.Request.HttpMethod.POST, URL.toString(), Map.of(), body, null, null),
                                new feign.Request.Options())
                        .close();
            case BUILT_IN_REST_CLIENT ->
                sendWith(app.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                        .build());
            case OKHTTP ->
                body -> app.getBean(Rollcall.class)
                        .httpClient()
                        .newCall(new Request.Builder()
                                .url(URL.toString())
                                .post(RequestBody.create(body))
                                .build())
                        .execute()
                        .close();
            case JAVA_HTTP_CLIENT -> sendWith(app.getBean(Rollcall.class).javaHttpClient(), URL);
            case GRPC -> sendWithGrpc(app.getBean(Rollcall.class));
        };
    }

    private static Sender sendWith(HttpClient client, URI url) {
        return body -> client.send(
                HttpRequest.newBuilder(url)
                        .POST(BodyPublishers.ofByteArray(body))
                        .build(),
                BodyHandlers.discarding());
    }

    private static Sender sendWith(RestClient client) {
        return body -> client.post().uri(URL).body(body).retrieve().toBodilessEntity();
    }

    private static Sender sendWithRestClient(ApplicationContext app, ClientHttpRequestFactory factory) {
        return sendWith(app.getBean("balancedRestClient", RestClient.Builder.class)
                .requestFactory(factory)
                .build());
    }

    private static Sender sendWithWebClient(ApplicationContext app, ReactorClientHttpConnector connector) {
        WebClient client = app.getBean("balancedWebClient", WebClient.Builder.class)
                .clientConnector(connector)
                .build();
        return body -> client.post()
                .uri(URL)
                .bodyValue(body)
                .retrieve()
                .toBodilessEntity()
                .block();
    }

    private static Sender sendWithGrpc(Rollcall rollcall) {
        HealthGrpc.HealthBlockingStub stub = HealthGrpc.newBlockingStub(
                RollcallGrpc.channel(rollcall, "shop").usePlaintext().build());
        return body -> stub.check(HealthCheckRequest.newBuilder()
                .setService(new String(body, UTF_8))
                .build());
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
        return RestClient.builder();
    }

    @Bean(defaultCandidate = false)
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
        return WebClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedRestTemplate() {
        return new RestTemplate(new HttpComponentsClientHttpRequestFactory());
    }

    /** Lists the instances for Spring Cloud LoadBalancer. */
    @Bean
    ReactiveDiscoveryClient springInstances() {
        return new ReactiveDiscoveryClient() {
            @Override
            public String description() {
                return "the ports of the last command";
            }

            @Override
            public Flux<String> getServices() {
                return Flux.empty();
            }

            @Override
            public Flux<ServiceInstance> getInstances(String service) {
                return Flux.defer(() -> Flux.fromIterable(springPorts))
                        .map(port -> new DefaultServiceInstance("shop-" + port, service, "127.0.0.1", port, false));
            }
        };
    }
}
