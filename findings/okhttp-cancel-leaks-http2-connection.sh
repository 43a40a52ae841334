#!/usr/bin/env bash
# OkHttp 5.5.1 (com.squareup.okhttp3:okhttp-jvm): if the application cancels an HTTP/2 call while it sends its headers, and the
# response arrives before the calling thread continues, execute() throws but does not release the connection. The application has
# no response to close. A network interceptor that throws for a canceled call releases the connection.
#
# Expected: the connection is idle after the canceled call.
# Seen: it is still in use, unless the interceptor is installed. The slow flush stands for a thread that loses the CPU.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId>
  <artifactId>finding</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>okhttp-jvm</artifactId>
      <version>5.5.1</version>
    </dependency>
    <dependency>
      <groupId>com.squareup.okhttp3</groupId>
      <artifactId>mockwebserver3</artifactId>
      <version>5.5.1</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import java.io.*;
import java.net.*;
import java.util.List;
import javax.net.SocketFactory;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.*;

public class Finding {
    public static void main(String[] args) throws Exception {
        run("plain", new OkHttpClient.Builder());
        run("interceptor", new OkHttpClient.Builder().addNetworkInterceptor(chain -> {
            Response response = chain.proceed(chain.request());
            if (chain.call().isCanceled()) {
                response.close();
                throw new IOException("Canceled");
            }
            return response;
        }));
    }

    static void run(String name, OkHttpClient.Builder builder) throws Exception {
        List<Protocol> protocols = List.of(Protocol.H2_PRIOR_KNOWLEDGE);
        OkHttpClient client = builder.protocols(protocols).socketFactory(new SlowSockets()).eventListener(new EventListener() {
            @Override
            public void requestHeadersStart(Call call) {
                call.cancel();
            }
        }).build();
        try (MockWebServer server = new MockWebServer()) {
            server.setProtocols(protocols);
            server.enqueue(new MockResponse.Builder().body("ok").build());
            server.start(InetAddress.getLoopbackAddress(), 0);
            try {
                client.newCall(new Request.Builder().url(server.url("/")).build()).execute().close();
            } catch (IOException e) {
                ConnectionPool pool = client.connectionPool();
                System.out.println(name + ": " + e.getMessage() + ", " + (pool.connectionCount() - pool.idleConnectionCount()) + " in use");
            }
        }
    }

    static class SlowSockets extends SocketFactory {
        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public OutputStream getOutputStream() throws IOException {
                    return new BufferedOutputStream(super.getOutputStream()) {
                        @Override
                        public void flush() throws IOException {
                            super.flush();
                            try {
                                Thread.sleep(1_500);
                            } catch (InterruptedException e) {
                                throw new InterruptedIOException();
                            }
                        }
                    };
                }
            };
        }

        public Socket createSocket(String host, int port) { throw new UnsupportedOperationException(); }
        public Socket createSocket(String host, int port, InetAddress local, int localPort) { throw new UnsupportedOperationException(); }
        public Socket createSocket(InetAddress host, int port) { throw new UnsupportedOperationException(); }
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) { throw new UnsupportedOperationException(); }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' Finding.java | tee seen
diff seen - <<'SEEN'
plain: Canceled, 1 in use
interceptor: Canceled, 0 in use
SEEN
