#!/usr/bin/env bash
# grpc-java 1.86.0: a round_robin channel without calls is shut down just after its name resolver has removed an address.
#
# Expected: the channel terminates at once, as it does if no address was removed, because no call is left to finish.
# Seen: it terminates 5 s after the removal. gRPC keeps the connection to a removed address for 5 s, and shutdown() does not end that
# wait. shutdownNow() does. An application that stops together with its servers exits up to 5 s later.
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
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

public class App {
    static volatile Consumer<List<Server>> publisher;

    public static void main(String[] args) throws Exception {
        List<Server> servers = List.of(startServer(), startServer());
        NameResolverRegistry.getDefaultRegistry().register(new NameResolverProvider() {
            protected boolean isAvailable() { return true; }
            protected int priority() { return 5; }
            public String getDefaultScheme() { return "list"; }
            public NameResolver newNameResolver(URI target, NameResolver.Args options) {
                return new NameResolver() {
                    public String getServiceAuthority() { return "users"; }
                    public void shutdown() {}
                    public void start(Listener2 listener) {
                        publisher = list -> listener.onResult(ResolutionResult.newBuilder().setAddressesOrError(StatusOr.fromValue(
                                list.stream().map(server -> new EquivalentAddressGroup(server.getListenSockets().get(0))).toList()))
                                .build());
                        publisher.accept(servers);
                    }
                };
            }
        });
        report("no removal, shutdown", servers, ManagedChannel::shutdown);
        report("removal, shutdown", servers.subList(0, 1), ManagedChannel::shutdown);
        report("removal, shutdownNow", servers.subList(0, 1), ManagedChannel::shutdownNow);
        System.exit(0);
    }

    static Server startServer() throws Exception {
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)).build().start();
    }

    static void report(String name, List<Server> remainingServers, Consumer<ManagedChannel> stop) throws Exception {
        ManagedChannel channel = ManagedChannelBuilder.forTarget("list:///users").defaultLoadBalancingPolicy("round_robin")
                .usePlaintext().build();
        while (channel.getState(true) != ConnectivityState.READY) Thread.sleep(50);
        Thread.sleep(1000); // Lets the second connection open.
        publisher.accept(remainingServers);
        stop.accept(channel);
        System.out.println(name + ": terminated after 3 s: " + channel.awaitTermination(3, TimeUnit.SECONDS)
                + ", after 13 s: " + channel.awaitTermination(10, TimeUnit.SECONDS));
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
timeout 90 java -cp 'lib/*' App.java | tee seen
diff seen - <<'SEEN'
no removal, shutdown: terminated after 3 s: true, after 13 s: true
removal, shutdown: terminated after 3 s: false, after 13 s: true
removal, shutdownNow: terminated after 3 s: true, after 13 s: true
SEEN
