package io.rollcall.mock.internal.routes;

import io.rollcall.mock.internal.http.ProblemDetail;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.rollcall.mock.internal.http.ProblemException;
import io.rollcall.mock.internal.http.RequestParameters;
import io.rollcall.mock.internal.http.Responder;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;

/** Serves the OpenAPI document and the files of the web UI. Thread-safe. */
final class StaticPages {
    private static final HttpString SECURITY_POLICY = new HttpString("Content-Security-Policy");
    private static final HttpString CONTENT_TYPE_OPTIONS = new HttpString("X-Content-Type-Options");
    private static final HttpString REFERRER_POLICY = new HttpString("Referrer-Policy");
    private static final Pattern FILE_NAME = Pattern.compile("[a-z-]+\\.(js|css)");

    /** Allows only the script and the style sheet that have the response's nonce, and the modules that it imports. */
    private static final String POLICY =
            "default-src 'none'; script-src 'nonce-NONCE'; style-src 'nonce-NONCE'; img-src data:;"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'";

    private final Responder responder;
    private final byte[] contract = readResource("/io/rollcall/mock/openapi.yaml");
    private final String page = new String(readResource("page/index.html"), StandardCharsets.UTF_8);

    StaticPages(Responder responder) {
        this.responder = responder;
    }

    void serveContract(HttpServerExchange exchange) {
        responder.sendBytes(exchange, 200, "application/yaml", contract);
    }

    void servePage(HttpServerExchange exchange) {
        String nonce = UUID.randomUUID().toString();
        exchange.getResponseHeaders().put(SECURITY_POLICY, POLICY.replace("NONCE", nonce));
        send(exchange, "text/html", page.replace("NONCE", nonce).getBytes(StandardCharsets.UTF_8));
    }

    /** Serves a script or the style sheet. */
    void serveFile(HttpServerExchange exchange) {
        String name = RequestParameters.parameter(exchange, "name");
        if (!FILE_NAME.matcher(name).matches() || StaticPages.class.getResource("page/" + name) == null) {
            throw new ProblemException(
                    Kind.UNKNOWN_PATH,
                    "path: the page has no file " + ProblemDetail.displayText(name),
                    "Open / for the page.");
        }
        send(exchange, name.endsWith(".js") ? "text/javascript" : "text/css", readResource("page/" + name));
    }

    private void send(HttpServerExchange exchange, String type, byte[] body) {
        exchange.getResponseHeaders()
                .put(CONTENT_TYPE_OPTIONS, "nosniff")
                .put(REFERRER_POLICY, "no-referrer")
                .put(Headers.CACHE_CONTROL, "no-cache");
        responder.sendBytes(exchange, 200, type + "; charset=utf-8", body);
    }

    private static byte[] readResource(String name) {
        try (InputStream in = StaticPages.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException("resource " + name + " is missing from the jar");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
