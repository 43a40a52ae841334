package io.rollcall.spring;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import okhttp3.Headers;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/** The two Spring Cloud gateways, for tests that configure their routes with properties. */
public enum GatewayType {
    WEBFLUX,
    WEBMVC;

    private static final String BOOT_3_NETTY =
            "org.springframework.boot.web.embedded.netty.NettyReactiveWebServerFactory";

    /** Spring Boot 3 would prefer the Tomcat of the other tests, but the WebFlux gateway requires Netty. */
    public static final String NETTY_SERVER =
            "spring.main.sources=" + (ClassUtils.isPresent(BOOT_3_NETTY, null) ? BOOT_3_NETTY : "");

    private static final OkHttpClient HTTP =
            new OkHttpClient.Builder().readTimeout(AWAIT_TIMEOUT).build();

    /** Returns a builder for a gateway without routes. */
    public SpringApplicationBuilder builder(URI registry) {
        SpringApplicationBuilder builder = TestApplication.builder(
                "gateway", registry, LongTimeouts.properties(registry, "test.gateway=" + key()));
        return this == WEBFLUX
                ? builder.web(WebApplicationType.REACTIVE).properties(NETTY_SERVER)
                : builder.web(WebApplicationType.SERVLET);
    }

    /** Returns the properties of a route. */
    public Map<String, Object> route(int index, String path, String uri, List<String> filters) {
        String prefix = "spring.cloud.gateway.server." + key() + ".routes[" + index + "].";
        Map<String, Object> properties = new HashMap<>(
                Map.of(prefix + "id", path, prefix + "uri", uri, prefix + "predicates[0]", "Path=" + path));
        for (int i = 0; i < filters.size(); i++) {
            properties.put(prefix + "filters[" + i + "]", filters.get(i));
        }
        return properties;
    }

    /** Sends a GET to a gateway, and returns the response body. */
    public static String get(ConfigurableApplicationContext gateway, String path, Map<String, String> headers)
            throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + TestApplication.port(gateway) + path)
                .headers(Headers.of(headers))
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            return response.body().string();
        }
    }

    private String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
