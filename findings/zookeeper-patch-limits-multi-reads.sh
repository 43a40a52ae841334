#!/usr/bin/env bash
# ZooKeeper 3.9.6 and 3.9.7, with default settings: a client reads small nodes with one multi request.
#
# Expected: a patch release accepts the same requests as its predecessor.
# Seen: both versions accept 1,000 reads. 3.9.6 also accepts 1,001, but 3.9.7 responds with BADARGUMENTS. The client's
# exception does not name the new limit, zookeeper.multiRead.maxOps.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"
cat > pom.xml << 'POM'
<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
  <groupId>f</groupId><artifactId>f</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper}</version>
      <exclusions><exclusion><groupId>ch.qos.logback</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>4.1.12.1</version></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>1.1.10.5</version></dependency>
  </dependencies>
</project>
POM
cat > Reads.java << 'JAVA'
import java.io.File;
import java.net.InetSocketAddress;
import java.util.Collections;
import org.apache.zookeeper.*;
import org.apache.zookeeper.server.*;

public class Reads {
    public static void main(String[] args) throws Exception {
        File data = new File(args[0]);
        ServerCnxnFactory server = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 10);
        server.startup(new ZooKeeperServer(data, data, 2_000));
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + server.getLocalPort(), 40_000, event -> {});
        for (int count : new int[] {1_000, 1_001}) {
            try {
                System.out.print(client.multi(Collections.nCopies(count, Op.getData("/"))).size() + ";");
            } catch (KeeperException e) {
                System.out.print(e.getMessage() + ";");
            }
        }
        System.exit(0);
    }
}
JAVA
check() {
  mvn -B -ntp -q dependency:copy-dependencies -Dzookeeper="$1" -DoutputDirectory="lib-$1"
  seen=$(java -cp "lib-$1/*" Reads.java "data-$1")
  echo "$1: $seen"
  [ "$seen" = "$2" ]
}
check 3.9.6 '1000;1001;'
check 3.9.7 '1000;KeeperErrorCode = BadArguments;'
