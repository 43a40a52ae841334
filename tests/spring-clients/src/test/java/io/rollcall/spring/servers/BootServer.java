package io.rollcall.spring.servers;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.web.server.Http2;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.servlet.ConfigurableServletWebServerFactory;

/** One of Spring Boot's servlet containers, as {@code server.ssl.bundle} and {@code server.http2.enabled} set it up. */
final class BootServer implements RealServer {
    private static final long WORK_NANOS = 5_000_000;

    private final Queue<String> arrivals = new ConcurrentLinkedQueue<>();
    private final WebServer server;
    private volatile CompletableFuture<Void> release = new CompletableFuture<>();

    /** @param bundle the certificate, or null for cleartext */
    BootServer(ConfigurableServletWebServerFactory factory, SslBundle bundle, boolean hasHttp2) {
        factory.setAddress(InetAddress.getLoopbackAddress());
        factory.setPort(0);
        Http2 http2 = new Http2();
        http2.setEnabled(hasHttp2);
        factory.setHttp2(http2);
        if (bundle != null) {
            factory.setSslBundles(new DefaultSslBundleRegistry("server", bundle));
            factory.setSsl(Ssl.forBundle("server"));
        }
        server = factory.getWebServer(
                context -> context.addServlet("orders", new Orders()).addMapping("/*"));
        server.start();
    }

    @Override
    public int port() {
        return server.getPort();
    }

    @Override
    public int countArrivals(String id) {
        return Collections.frequency(arrivals, id);
    }

    @Override
    public void close() {
        release.complete(null);
        server.stop();
        server.destroy();
    }

    private final class Orders extends HttpServlet {
        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
            CompletableFuture<Void> currentRelease = release;
            request.getInputStream().transferTo(OutputStream.nullOutputStream());
            arrivals.add(request.getQueryString());
            switch (request.getRequestURI()) {
                case "/hold" -> currentRelease.join();
                case "/release" -> {
                    release = new CompletableFuture<>();
                    currentRelease.complete(null);
                }
                default -> LockSupport.parkNanos(WORK_NANOS);
            }
        }
    }
}
