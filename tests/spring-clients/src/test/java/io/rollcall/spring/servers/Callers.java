package io.rollcall.spring.servers;

import io.rollcall.Rollcall;
import io.rollcall.call.Deadline;
import io.rollcall.registry.security.Tls;
import io.rollcall.spring.RollcallBuilderCustomizer;
import io.rollcall.spring.SmallApplication;
import io.rollcall.testing.Certificate;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpMethod;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;

/** The three built-in clients with their defaults, and Apache HttpClient as the control. They all call one server. */
final class Callers implements AutoCloseable {
    static final String SERVICE = "orders";

    private static final String REST_CLIENT_CONFIGURATION =
            "io.rollcall.spring.http.RollcallHttpClientsAutoConfiguration$BalancedRestClient";

    enum Client {
        APACHE,
        HTTP_CLIENT,
        JAVA_HTTP_CLIENT,
        REST_CLIENT
    }

    private final ConfigurableApplicationContext app;
    private final Rollcall rollcall;
    private final RestClient restClient;
    private final CloseableHttpClient apache;
    private final String serverUrl;

    Callers(int port, boolean isSecure, Certificate certificate) {
        RollcallBuilderCustomizer trust =
                builder -> builder.serviceTls(Tls.of(certificate.context(), certificate.trust()));
        URI registry = URI.create("static:%s=127.0.0.1:%d?secure=%b".formatted(SERVICE, port, isSecure));
        app = SmallApplication.builder("caller", registry, "rollcall.registration.enabled=false")
                .sources(ClassUtils.resolveClassName(REST_CLIENT_CONFIGURATION, null))
                .initializers(context -> context.getBeanFactory().registerSingleton("trust", trust))
                .web(WebApplicationType.NONE)
                .run();
        rollcall = app.getBean(Rollcall.class);
        restClient = app.getBean("rollcallRestClientBuilder", RestClient.Builder.class)
                .build();
        apache = HttpClients.custom()
                .setConnectionManager(PoolingHttpClientConnectionManagerBuilder.create()
                        .setTlsSocketStrategy(new DefaultClientTlsStrategy(certificate.context()))
                        .setMaxConnPerRoute(25)
                        .build())
                .build();
        serverUrl = (isSecure ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** Sends a POST, or a GET if {@code body} is null, and returns the status. */
    int send(Client client, String path, byte[] body, Duration timeout) throws IOException, InterruptedException {
        String method = body == null ? "GET" : "POST";
        String url = "http://" + SERVICE + path;
        try (Deadline.Scope _ = Deadline.after(timeout).open()) {
            return switch (client) {
                case APACHE -> sendWithApache(method, serverUrl + path, body, timeout);
                case HTTP_CLIENT -> sendWithOkHttp(method, url, body);
                case JAVA_HTTP_CLIENT -> sendWithJavaClient(method, url, body);
                case REST_CLIENT -> sendWithRestClient(method, url, body);
            };
        }
    }

    private int sendWithApache(String method, String url, byte[] body, Duration timeout) throws IOException {
        HttpUriRequestBase request = new HttpUriRequestBase(method, URI.create(url));
        request.setEntity(body == null ? null : new ByteArrayEntity(body, null));
        request.setConfig(
                RequestConfig.custom().setResponseTimeout(Timeout.of(timeout)).build());
        return apache.execute(request, HttpResponse::getCode);
    }

    private int sendWithOkHttp(String method, String url, byte[] body) throws IOException {
        Request request = new Request.Builder()
                .url(url)
                .method(method, body == null ? null : RequestBody.create(body))
                .build();
        try (Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.code();
        }
    }

    private int sendWithJavaClient(String method, String url, byte[] body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body))
                .build();
        return rollcall.javaHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }

    private int sendWithRestClient(String method, String url, byte[] body) {
        RestClient.RequestBodySpec request =
                restClient.method(HttpMethod.valueOf(method)).uri(url);
        if (body != null) {
            request.body(body);
        }
        return request.retrieve().toBodilessEntity().getStatusCode().value();
    }

    @Override
    public void close() throws IOException {
        apache.close();
        app.close();
    }
}
