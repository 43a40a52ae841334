package io.rollcall.spring.invariants;

import static org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions.lb;
import static org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions.route;
import static org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions.http;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;

import io.rollcall.Rollcall;
import io.rollcall.event.RollcallListener;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.TestApplication;
import io.rollcall.spring.invariants.Client.Family;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.OkHttpClient;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.RestTemplateCustomizer;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.JettyClientHttpRequestFactory;
import org.springframework.http.client.ReactorClientHttpRequestFactory;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/** Runs both gateways and an application with all other clients. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class Applications implements AutoCloseable {
    /** The header that tells a gateway the service or the address to which it forwards a request. */
    static final String TARGET_HEADER = "X-Target";

    final Libraries libraries = new Libraries();
    private final HttpClient jdk = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();
    private final ConfigurableApplicationContext caller;
    private final ConfigurableApplicationContext mvc;
    private final ConfigurableApplicationContext webFlux;
    private final List<Client> clients = new ArrayList<>();

    /** Starts the applications with the given registry URL. */
    Applications(String registry, RollcallListener listener, String... callerProperties) {
        caller = builder(Caller.class, registry, listener)
                .web(WebApplicationType.NONE)
                .properties(callerProperties)
                .properties("spring.http.clients.redirects=follow") // The MVC gateway's jar changes the default.
                .run();
        mvc = builder(Mvc.class, registry, listener)
                .web(WebApplicationType.SERVLET)
                .properties("test.gateway=webmvc", "spring.http.clients.imperative.factory=jdk")
                .run();
        webFlux = builder(WebFlux.class, registry, listener)
                .web(WebApplicationType.REACTIVE)
                .properties("test.gateway=webflux")
                .initializers(
                        context -> context.getBeanFactory().registerSingleton("httpClient", libraries.gatewayNetty))
                .run();
        addBuiltIn(caller.getBean(Rollcall.class));
        addRestClients("JDK", new JdkClientHttpRequestFactory(libraries.jdk), true);
        addRestClients("Reactor Netty", new ReactorClientHttpRequestFactory(libraries.blockingNetty), false);
        addRestClients("Apache", new HttpComponentsClientHttpRequestFactory(libraries.apache), false);
        addRestClients("Jetty", new JettyClientHttpRequestFactory(libraries.jetty), false);
        addRestClients("HttpURLConnection", new SimpleClientHttpRequestFactory(), false);
        addLoadBalanced(new JdkClientHttpRequestFactory(libraries.jdk));
        addWebClient("@RollcallBalanced", "rollcallWebClientBuilder", new JdkClientHttpConnector(libraries.jdk));
        addWebClient("@LoadBalanced", "webClientBuilder", new ReactorClientHttpConnector(libraries.netty));
        FeignBlockingLoadBalancerClient feign = (FeignBlockingLoadBalancerClient) caller.getBean(feign.Client.class);
        add("Feign", Family.FEIGN, Sender.feign(feign.getDelegate()), Sender.feign(feign), false);
        addGateway("Gateway (MVC)", mvc);
        addGateway("Gateway (WebFlux)", webFlux);
    }

    List<Client> clients() {
        return clients;
    }

    private static SpringApplicationBuilder builder(Class<?> application, String registry, RollcallListener listener) {
        RollcallBuilderCustomizer customizer = rollcall -> rollcall.listener(listener);
        return new SpringApplicationBuilder(application)
                .initializers(context -> context.getBeanFactory().registerSingleton("listening", customizer))
                .properties(
                        "spring.application.name=caller",
                        "rollcall.registry=" + registry,
                        "rollcall.registration.enabled=false",
                        "server.shutdown=immediate",
                        "server.address=127.0.0.1",
                        "server.port=0");
    }

    private void addBuiltIn(Rollcall rollcall) {
        OkHttpClient okHttp = new OkHttpClient.Builder()
                .addInterceptor(Sender.countingInterceptor())
                .build();
        for (boolean async : new boolean[] {false, true}) {
            add(
                    async ? "httpClient(), enqueue" : "httpClient(), execute",
                    Family.OKHTTP,
                    Sender.okHttp(okHttp, async),
                    Sender.okHttp(rollcall.httpClient(okHttp), async),
                    false);
            add(
                    async ? "javaHttpClient(), sendAsync" : "javaHttpClient(), send",
                    Family.JAVA_HTTP_CLIENT,
                    Sender.jdk(jdk, async),
                    Sender.jdk(rollcall.javaHttpClient(), async),
                    !async);
        }
        add(
                "@RollcallBalanced RestClient",
                Family.BUILT_IN_REST_CLIENT,
                plainSender(new JdkClientHttpRequestFactory(jdk)),
                Sender.restClient(restClient("rollcallRestClientBuilder").build()),
                true);
    }

    private void addRestClients(String library, ClientHttpRequestFactory factory, boolean interruptible) {
        RestClient balanced =
                restClient("rollcallRestClientBuilder").requestFactory(factory).build();
        String name = "@RollcallBalanced RestClient over " + library;
        add(name, Family.REST_CLIENT, plainSender(factory), Sender.restClient(balanced), interruptible);
    }

    private void addLoadBalanced(ClientHttpRequestFactory factory) {
        RestClient client =
                restClient("restClientBuilder").requestFactory(factory).build();
        add("@LoadBalanced RestClient", Family.LOAD_BALANCED, plainSender(factory), Sender.restClient(client), true);
        RestTemplate template = template(factory);
        caller.getBean(RestTemplateCustomizer.class).customize(template);
        Sender plain = Sender.restTemplate(template(factory));
        add("@LoadBalanced RestTemplate", Family.LOAD_BALANCED, plain, Sender.restTemplate(template), true);
    }

    private static RestTemplate template(ClientHttpRequestFactory factory) {
        RestTemplate template = new RestTemplate(factory);
        template.setErrorHandler(response -> false);
        return template;
    }

    private void addWebClient(String annotation, String bean, ClientHttpConnector connector) {
        WebClient plain = WebClient.builder().clientConnector(connector).build();
        WebClient balanced = caller.getBean(bean, WebClient.Builder.class)
                .clone()
                .clientConnector(connector)
                .build();
        add(annotation + " WebClient", Family.WEB_CLIENT, Sender.webClient(plain), Sender.webClient(balanced), false);
    }

    private void addGateway(String name, ConfigurableApplicationContext app) {
        Sender browser = Sender.gateway(libraries.jdk, TestApplication.port(app));
        clients.add(new Client(name, Family.GATEWAY, browser, browser, app.getBean(Rollcall.class), false));
    }

    private RestClient.Builder restClient(String bean) {
        return caller.getBean(bean, RestClient.Builder.class).clone();
    }

    private static Sender plainSender(ClientHttpRequestFactory factory) {
        return Sender.restClient(RestClient.builder().requestFactory(factory).build());
    }

    private void add(String name, Family family, Sender plain, Sender balanced, boolean interruptible) {
        clients.add(new Client(name, family, plain, balanced, caller.getBean(Rollcall.class), interruptible));
    }

    @Override
    public void close() throws IOException {
        for (ConfigurableApplicationContext app : List.of(caller, mvc, webFlux)) {
            app.getBean(ReactorResourceFactory.class).setShutdownQuietPeriod(Duration.ZERO);
            app.close();
        }
        jdk.shutdownNow();
        libraries.close();
    }

    private static boolean isAddress(String target) {
        return target.contains(":");
    }

    @EnableAutoConfiguration
    static class Caller {
        @Bean
        @LoadBalanced
        RestClient.Builder restClientBuilder() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClientBuilder() {
            return WebClient.builder();
        }
    }

    @EnableAutoConfiguration
    static class Mvc {
        @Bean
        RouterFunction<ServerResponse> routes() {
            return route("by-header")
                    .route(request -> !request.path().equals("/error"), http())
                    .filter((request, next) -> {
                        String target = String.valueOf(request.headers().firstHeader(TARGET_HEADER));
                        if (!isAddress(target)) {
                            return lb(target).filter(request, next);
                        }
                        MvcUtils.setRequestUrl(request, URI.create("http://" + target));
                        return next.handle(request);
                    })
                    .build();
        }
    }

    @EnableAutoConfiguration
    static class WebFlux {
        @Bean
        RouteLocator routes(RouteLocatorBuilder routes) {
            return routes.routes()
                    .route(route -> route.alwaysTrue()
                            .filters(filters -> filters.filter(
                                    (exchange, chain) -> {
                                        String target = String.valueOf(exchange.getRequest()
                                                .getHeaders()
                                                .getFirst(TARGET_HEADER));
                                        URI url = exchange.getRequiredAttribute(GATEWAY_REQUEST_URL_ATTR);
                                        exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, retarget(url, target));
                                        return chain.filter(exchange);
                                    },
                                    RouteToRequestUrlFilter.ROUTE_TO_URL_FILTER_ORDER + 1))
                            .uri("lb://by-header"))
                    .build();
        }

        private static URI retarget(URI url, String target) {
            String scheme = isAddress(target) ? "http://" : "lb://";
            return URI.create(url.toString().replace("lb://by-header", scheme + target));
        }
    }
}
