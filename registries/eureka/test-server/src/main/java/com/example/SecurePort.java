package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Adds a port with TLS and HTTP Basic authentication. The accounts come from a file, so that a test can change them
 * without a restart. The peers and the test itself use the plain port.
 */
@Component
@ConditionalOnProperty("secure.port")
@Order(Ordered.HIGHEST_PRECEDENCE)
class SecurePort extends OncePerRequestFilter implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        SSLHostConfig tls = new SSLHostConfig();
        SSLHostConfigCertificate identity = new SSLHostConfigCertificate(tls, SSLHostConfigCertificate.Type.UNDEFINED);
        identity.setCertificateFile(property("secure.certificate"));
        identity.setCertificateKeyFile(property("secure.key"));
        tls.addCertificate(identity);

        Connector connector = new Connector();
        connector.setProperty("address", property("server.address"));
        connector.setPort(Integer.parseInt(property("secure.port")));
        connector.setProperty("SSLEnabled", "true");
        connector.setSecure(true);
        connector.addSslHostConfig(tls);
        factory.addAdditionalConnectors(connector);
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!request.isSecure() || isAuthenticated(request)) {
            chain.doFilter(request, response);
        } else {
            response.setHeader("WWW-Authenticate", "Basic realm=\"Eureka\"");
            response.sendError(HttpServletResponse.SC_UNAUTHORIZED);
        }
    }

    private boolean isAuthenticated(HttpServletRequest request) throws IOException {
        return Files.readAllLines(Path.of(property("secure.accounts"))).stream()
                .map(account -> "Basic " + Base64.getEncoder().encodeToString(account.getBytes(UTF_8)))
                .anyMatch(header -> header.equals(request.getHeader("Authorization")));
    }

    private String property(String name) {
        return getEnvironment().getRequiredProperty(name);
    }
}
