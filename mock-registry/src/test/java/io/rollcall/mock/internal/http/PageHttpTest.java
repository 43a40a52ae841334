package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PageHttpTest {
    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final Api.Response page = Api.of(registry).get("/");

    @Test
    void sendsStrictContentSecurityPolicy() {
        assertThat(page.header("Content-Type")).isEqualTo("text/html; charset=utf-8");
        assertThat(page.header("Content-Security-Policy"))
                .startsWith("default-src 'none'; script-src 'nonce-")
                .contains(
                        "; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
                .endsWith("; require-trusted-types-for 'script'; trusted-types 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void givesEachResponseItsOwnNonce() {
        String nonce = page.body().replaceFirst("(?s).*<script [^>]*nonce=\"(.*?)\".*", "$1");

        assertThat(page.header("Content-Security-Policy"))
                .contains("script-src 'nonce-" + nonce + "';", "style-src 'nonce-" + nonce + "';");
        assertThat(Api.of(registry).get("/").body()).doesNotContain(nonce);
    }

    @ParameterizedTest
    @CsvSource({"main.js, 200", "page.css, 200", "missing.js, 404", "index.html, 404", "..%2FStaticPages.class, 404"})
    void servesOnlyScriptsAndStyleSheet(String name, int status) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(registry.uri().resolve("/page/files/" + name))
                .build();

        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(client.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(status);
        }
    }

    /** PUT with JSON triggers a CORS preflight, which the registry never approves. */
    @Test
    void rejectsCrossOriginCommands() {
        String fault =
                "{\"operation\":null,\"service\":\"\",\"effect\":\"RESET\",\"status\":0,\"delayMillis\":0,\"times\":0,\"seconds\":0}";

        assertThat(put("/page/faults", "text/plain", fault)).isEqualTo(415);
        assertThat(registry.faults().active()).isEmpty();
        assertThat(put("/page/faults", "application/json", fault)).isEqualTo(204);
        assertThat(registry.faults().active()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "[", "{\"effect\":\"NO\"}", "{\"operation\":\"REGISTER\",\"effect\":\"LOSE_LEASE\"}"})
    void rejectsInvalidFault(String fault) {
        assertThat(put("/page/faults", "application/json", fault)).isEqualTo(400);
    }

    @Test
    void disablesControlsOnNonLoopbackAddress() {
        try (MockRegistry exposedRegistry =
                MockRegistry.builder().host("0.0.0.0").start()) {
            exposedRegistry.register(
                    RegistrationRequest.of("a", "10.0.0.1", 1).id("a").build());
            String expire = "/page/services/a/instances/a/expire";

            assertThat(put(exposedRegistry, expire, "application/json", "")).isEqualTo(404);
            assertThat(exposedRegistry.instances()).hasSize(1);
        }
    }

    private int put(String path, String type, String body) {
        return put(registry, path, type, body);
    }

    private static int put(MockRegistry registry, String path, String type, String body) {
        HttpRequest request = HttpRequest.newBuilder(registry.uri().resolve(path))
                .header("Content-Type", type)
                .PUT(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            return HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The content security policy blocks inline handlers and external files, so the page must not use them. */
    @Test
    void avoidsInlineHandlersAndExternalFiles() {
        assertThat(page.body())
                .doesNotContainPattern("(?i)\\son[a-z]+=")
                .doesNotContainPattern("(?i)(src|href)=\"?(https?:)?//")
                .doesNotContainPattern("(?i)\\sstyle=");
    }
}
