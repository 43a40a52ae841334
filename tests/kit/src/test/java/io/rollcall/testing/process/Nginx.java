package io.rollcall.testing.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;

/** Runs a real nginx on loopback, as a reverse proxy with default settings. Not thread-safe. */
public final class Nginx implements AutoCloseable {
    private final ServerProcess process = new ServerProcess(
            () -> Prerequisite.program("nginx", "ROLLCALL_NGINX_DIR", "nginx-1.22", ".ci/install-nginx"));
    private final int port = ServerProcess.freePort();

    private Nginx() {}

    /**
     * Starts a proxy for a port on loopback.
     *
     * @param directives further settings of its only location, such as {@code proxy_buffering off;}
     */
    public static Nginx inFrontOf(int upstreamPort, String directives) {
        Nginx nginx = new Nginx();
        try {
            Files.writeString(
                    nginx.process.folder().resolve("conf"), """
                    daemon off; master_process off; pid pid; error_log stderr;
                    events {}
                    http {
                      access_log off;
                      client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
                      uwsgi_temp_path temp; scgi_temp_path temp;
                      server { listen 127.0.0.1:%d; location / { proxy_pass http://127.0.0.1:%d; %s } }
                    }
                    """.formatted(nginx.port, upstreamPort, directives));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        nginx.process.with("-p", nginx.process.folder().toString(), "-e", "stderr", "-c", "conf");
        nginx.process.launch();
        nginx.process.awaitReady(() -> {
            new Socket(InetAddress.getLoopbackAddress(), nginx.port).close();
            return true;
        });
        return nginx;
    }

    /** Returns {@code 127.0.0.1:port}. */
    public String authority() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
