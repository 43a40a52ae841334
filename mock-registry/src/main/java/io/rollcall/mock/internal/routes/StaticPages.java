package io.rollcall.mock.internal.routes;

import io.rollcall.mock.internal.http.Responder;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** Serves the OpenAPI document and the web UI's HTML page. Immutable. */
final class StaticPages {
    private static final HttpString SECURITY_POLICY = new HttpString("Content-Security-Policy");
    private static final HttpString CONTENT_TYPE_OPTIONS = new HttpString("X-Content-Type-Options");
    private static final HttpString REFERRER_POLICY = new HttpString("Referrer-Policy");

    private final Responder responder;
    private final byte[] contract = readResource("/io/rollcall/mock/openapi.yaml");
    private final byte[] page = readResource("index.html");
    private final String policy = policyFor(new String(page, StandardCharsets.UTF_8));

    StaticPages(Responder responder) {
        this.responder = responder;
    }

    void serveContract(HttpServerExchange exchange) {
        responder.sendBytes(exchange, 200, "application/yaml", contract);
    }

    void servePage(HttpServerExchange exchange) {
        exchange.getResponseHeaders()
                .put(SECURITY_POLICY, policy)
                .put(CONTENT_TYPE_OPTIONS, "nosniff")
                .put(REFERRER_POLICY, "no-referrer")
                .put(Headers.CACHE_CONTROL, "no-cache");
        responder.sendBytes(exchange, 200, "text/html; charset=utf-8", page);
    }

    /** Builds a content security policy that allows only the page's inline script and style, identified by hash. */
    private static String policyFor(String html) {
        return "default-src 'none'; script-src '" + hashOf(html, "script") + "'; style-src '" + hashOf(html, "style")
                + "'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";
    }

    private static String hashOf(String html, String element) {
        int start = html.indexOf("<" + element + ">") + element.length() + 2;
        String content = html.substring(start, html.indexOf("</" + element + ">", start));
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(content.getBytes(StandardCharsets.UTF_8));
            return "sha256-" + Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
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
