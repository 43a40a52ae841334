#!/usr/bin/env bash
# grpc-java 1.86.0: a call is canceled during the backoff before a retry.
#
# Expected: each ClientStreamTracer is closed. The Javadoc of StreamTracer.streamClosed says: "This will be called exactly once."
# Seen: gRPC creates the retry's tracer before the backoff, and never closes it. Code that counts calls in flight with tracers counts one
# call too many from then on.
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
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
      <version>1.86.0</version>
    </dependency>
  </dependencies>
</project>
XML
cat > App.java <<'JAVA'
import io.grpc.*;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;

public class App {
    public static void main(String[] args) throws Exception {
        var bytes = new MethodDescriptor.Marshaller<InputStream>() {
            public InputStream stream(InputStream value) { return value; }
            public InputStream parse(InputStream stream) { return stream; }
        };
        var method = MethodDescriptor.newBuilder(bytes, bytes).setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("users/get").build();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerServiceDefinition.builder("users").addMethod(method, (call, headers) -> {
                    call.close(Status.UNAVAILABLE, new Metadata());
                    return new ServerCall.Listener<>() {};
                }).build()).build().start();
        var retry = Map.of("maxAttempts", 2.0, "initialBackoff", "60s", "maxBackoff", "60s", "backoffMultiplier", 1.0,
                "retryableStatusCodes", List.of("UNAVAILABLE"));
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext()
                .defaultServiceConfig(Map.of("methodConfig", List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retry)))).build();

        CountDownLatch created = new CountDownLatch(2);
        AtomicInteger closed = new AtomicInteger();
        var call = channel.newCall(method, CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                created.countDown();
                return new ClientStreamTracer() {
                    public void streamClosed(Status status) { closed.incrementAndGet(); }
                };
            }
        }));
        CompletableFuture<Status> result = new CompletableFuture<>();
        call.start(new ClientCall.Listener<>() {
            public void onClose(Status status, Metadata trailers) { result.complete(status); }
        }, new Metadata());
        call.sendMessage(InputStream.nullInputStream());
        call.halfClose();
        created.await();
        Thread.sleep(2000);
        call.cancel("no longer needed", null);
        System.out.println("call: " + result.get().getCode());
        System.out.println("channel terminated: " + channel.shutdown().awaitTermination(20, TimeUnit.SECONDS));
        System.out.println("tracers closed: " + closed + " of 2");
        System.exit(0);
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
timeout 90 java -cp 'lib/*' App.java | tee seen
diff seen - <<'SEEN'
call: CANCELLED
channel terminated: true
tracers closed: 1 of 2
SEEN
