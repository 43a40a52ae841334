#!/usr/bin/env bash
# dnsjava 3.7.1 (dnsjava:dnsjava) reports a silent name server in two ways. If an ExtendedResolver runs out of attempts, it fails with a
# SocketTimeoutException. If it runs out of time, it fails with a plain IOException that has no cause.
#
# Expected: a SocketTimeoutException in both cases, so that a caller can tell a timeout from other failures.
# Seen: the output at the end of this script.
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
      <groupId>dnsjava</groupId>
      <artifactId>dnsjava</artifactId>
      <version>3.7.1</version>
    </dependency>
  </dependencies>
</project>
XML
cat > Finding.java <<'JAVA'
import java.net.*;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.xbill.DNS.*;
import org.xbill.DNS.Record;

public class Finding {
    public static void main(String[] args) throws Exception {
        querySilentServer("out of attempts", Duration.ofMinutes(1));
        querySilentServer("out of time", Duration.ofMillis(750));
    }

    static void querySilentServer(String label, Duration timeout) throws Exception {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Resolver simpleResolver = new SimpleResolver((InetSocketAddress) server.getLocalSocketAddress());
            simpleResolver.setTimeout(Duration.ofMillis(500));
            ExtendedResolver resolver = new ExtendedResolver(List.of(simpleResolver));
            resolver.setRetries(3);
            resolver.setTimeout(timeout);
            Record question = Record.newRecord(Name.fromString("orders.shop.test."), Type.SRV, DClass.IN);
            resolver.sendAsync(Message.newQuery(question)).toCompletableFuture().get();
        } catch (ExecutionException e) {
            System.out.println(label + ": " + e.getCause().getClass().getName() + ", cause " + e.getCause().getCause());
        }
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -cp 'lib/*' Finding.java | tee seen
diff seen - <<'SEEN'
out of attempts: java.net.SocketTimeoutException, cause null
out of time: java.io.IOException, cause null
SEEN
