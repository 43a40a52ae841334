package io.rollcall.internal.okhttp.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.route.RequestMatch;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Objects;
import okhttp3.Cookie;
import okhttp3.CookieJar;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that routes match the request as the server sees it, with any client. */
class RoutedCallTest {
    @AutoClose
    private final TestedService users = TestedService.on(
            CallRuntime.real(),
            policy -> policy.route(
                            Route.when(RequestMatch.query("debug").present()).to(Subset.version("2.x")))
                    .route(Route.when(RequestMatch.attribute("x-group").is("a,b"))
                            .to(Subset.version("2.x")))
                    .route(Route.when(RequestMatch.attribute("content-type").prefix("text/csv"))
                            .to(Subset.version("2.x")))
                    .route(Route.when(RequestMatch.attribute("cookie").is("group=beta"))
                            .to(Subset.version("2.x"))));

    private void start() {
        HttpInstance stable = HttpInstance.start("users", "stable");
        HttpInstance beta = HttpInstance.start("users", "beta");
        users.servers.addAll(List.of(stable, beta));
        users.addInstance(stable.instance().version("1.0.0").build());
        users.addInstance(beta.instance().version("2.0.0").build());
    }

    /**
     * Fault: Routes match against a different request than the server receives (yarp#2568, envoy#29317, okhttp#2774).
     */
    @ParameterizedTest
    @ValueSource(strings = {"OkHttp", "java.net.http"})
    void routesSeeWhatTheServerSees(String client) throws Exception {
        start();
        boolean jdk = client.equals("java.net.http");

        assertThat(jdk ? callWithJdk("/", "x-group", "c") : callWithOkHttp("/", "x-group", "c"))
                .isEqualTo("stable");
        assertThat(jdk ? callWithJdk("/?debug") : callWithOkHttp("/?debug")).isEqualTo("beta");
        assertThat(
                        jdk
                                ? callWithJdk("/", "x-group", "a", "X-Group", "b")
                                : callWithOkHttp("/", "x-group", "a", "X-Group", "b"))
                .isEqualTo("beta");
        assertThat(jdk ? callWithJdk("/", "Content-Type", "text/csv") : callWithOkHttp("/", "of the body", "text/csv"))
                .isEqualTo("beta");
    }

    @Test
    void usesTaggedInstanceUntilItIsRemoved() throws IOException {
        start();
        ServiceInstance stable = users.balancer.choose();
        ServiceInstance beta = users.balancer.choose(RequestContext.of("x-group", "a,b"));
        Request request =
                TestedService.request().tag(ServiceInstance.class, beta).build();

        assertThat(users.fetchBody(request)).isEqualTo("beta");

        users.balancer.update(List.of(stable));
        assertThat(users.fetchBody(request)).isEqualTo("stable");
    }

    @Test
    void routesSeeTheJarsCookies() throws IOException {
        start();
        HttpUrl url = HttpUrl.get("http://users/");
        OkHttpClient client = users.client()
                .newBuilder()
                .cookieJar(new CookieJar() {
                    @Override
                    public List<Cookie> loadForRequest(HttpUrl requestUrl) {
                        return List.of(Objects.requireNonNull(Cookie.parse(url, "group=beta")));
                    }

                    @Override
                    public void saveFromResponse(HttpUrl responseUrl, List<Cookie> cookies) {}
                })
                .build();

        try (Response response = client.newCall(TestedService.request().build()).execute()) {
            assertThat(response.body().string()).isEqualTo("beta");
        }
    }

    private String callWithOkHttp(String path, String... headers) throws IOException {
        Request.Builder request = new Request.Builder().url("http://users" + path);
        for (int i = 0; i < headers.length; i += 2) {
            if (headers[i].equals("of the body")) {
                request.post(RequestBody.create("a;b", MediaType.get(headers[i + 1])));
            } else {
                request.addHeader(headers[i], headers[i + 1]);
            }
        }
        return users.fetchBody(request.build());
    }

    private String callWithJdk(String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://users" + path));
        if (headers.length > 0) {
            request.headers(headers).POST(BodyPublishers.ofString("a;b"));
        }
        return BalancedHttpClient.wrap(users.client())
                .send(request.build(), BodyHandlers.ofString())
                .body();
    }
}
