#!/usr/bin/env bash
# Spring WebFlux 7.1.0 with JdkClientHttpConnector, compared with Reactor Netty 1.4.0, on JDK 17 and JDK 25.
#
# Expected: if a call is canceled after its response headers have arrived, and before the application has received the response,
# WebClient releases the connection.
# Seen: the connector for Reactor Netty releases the connection. The connector for the JDK's client neither reads nor closes the response,
# so the connection stays open and is not reused. Here, a filter holds each response until the call is canceled.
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
      <groupId>org.springframework</groupId>
      <artifactId>spring-webflux</artifactId>
      <version>7.1.0</version>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>7.1.0</version>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.netty</groupId>
      <artifactId>reactor-netty-http</artifactId>
      <version>1.4.0</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

public class App {
    public static void main(String[] args) throws Exception {
        HttpClient jdk = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        cancelCalls("JDK", new JdkClientHttpConnector(jdk));
        cancelCalls("Reactor Netty", new ReactorClientHttpConnector());
        System.exit(0);
    }

    static void cancelCalls(String name, ClientHttpConnector connector) throws Exception {
        AtomicInteger open = new AtomicInteger();
        ServerSocket server = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        Thread acceptor = new Thread(() -> accept(server, open));
        acceptor.setDaemon(true);
        acceptor.start();
        for (int i = 0; i < 5; i++) {
            CountDownLatch responded = new CountDownLatch(1);
            WebClient client = WebClient.builder()
                    .clientConnector(connector)
                    .filter((request, next) -> next.exchange(request)
                            .doOnNext(response -> responded.countDown())
                            .delayUntil(response -> Mono.never()))
                    .build();
            Disposable call = client.get().uri("http://127.0.0.1:" + server.getLocalPort())
                    .retrieve().bodyToMono(String.class).subscribe();
            responded.await();
            call.dispose();
            Thread.sleep(500);
        }
        System.gc();
        Thread.sleep(2_000);
        System.out.println("SEEN " + name + ": " + (open.get() <= 1 ? "at most 1" : open.get()) + " open after 5 calls");
    }

    static void accept(ServerSocket server, AtomicInteger open) {
        try {
            while (true) {
                Socket socket = server.accept();
                open.incrementAndGet();
                new Thread(() -> serve(socket, open)).start();
            }
        } catch (IOException e) {
            e.printStackTrace();
        }
    }

    static void serve(Socket socket, AtomicInteger open) {
        try (socket) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.isEmpty()) {
                    socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes());
                }
            }
        } catch (IOException reset) {
            // The client has closed the connection.
        } finally {
            open.decrementAndGet();
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
"${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' App.java > log 2>&1 || { cat log >&2; exit 1; }
sed -n 's/^SEEN //p' log | tee seen
diff seen - <<'SEEN'
JDK: 5 open after 5 calls
Reactor Netty: at most 1 open after 5 calls
SEEN
