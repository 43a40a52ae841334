#!/usr/bin/env bash
# OkHttp 5.5.1 (com.squareup.okhttp3:okhttp-jvm): each Chain.with... method copies all settings of the call, even if the value is
# unchanged, and no method changes several settings at once. Directing a call to one server therefore has a fixed cost.
#
# Expected: hooks that do no work allocate next to nothing after JIT compilation.
# Seen on JDK 17: about 560 B per call for an interceptor with four settings, and 1,110 B with two tags, two empty listeners and an
# empty network interceptor in addition. One of three runs gave about 100 B less for both.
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
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;

public class Finding {
    static final int CALLS = 10_000;

    public static void main(String[] args) throws Exception {
        EventListener listener = new EventListener() {};
        OkHttpClient plain = new OkHttpClient();
        OkHttpClient settings = new OkHttpClient.Builder()
                .addInterceptor(chain -> withSameSettings(chain).proceed(chain.request()))
                .build();
        OkHttpClient hooks = new OkHttpClient.Builder()
                .eventListener(listener)
                .addInterceptor(chain -> {
                    chain.call().tag(String.class, () -> "call");
                    chain.call().addEventListener(listener);
                    return withSameSettings(chain).proceed(chain.request().newBuilder().tag(String.class, "server").build());
                })
                .addNetworkInterceptor(chain -> chain.proceed(chain.request()))
                .build();
        try (MockWebServer server = new MockWebServer()) {
            server.setDispatcher(new Dispatcher() {
                @Override
                public MockResponse dispatch(RecordedRequest request) {
                    return new MockResponse.Builder().build();
                }
            });
            server.start(InetAddress.getLoopbackAddress(), 0);
            Request request = new Request.Builder().url(server.url("/")).build();
            for (int round = 0; round < 10; round++) {
                long plainBytes = measureBytes(plain, request);
                System.out.printf("settings: %d B, with tags, listeners and a network interceptor: %d B%n",
                        measureBytes(settings, request) - plainBytes, measureBytes(hooks, request) - plainBytes);
            }
        }
    }

    static Interceptor.Chain withSameSettings(Interceptor.Chain chain) {
        return chain.withConnectionPool(chain.getConnectionPool())
                .withDns(chain.getDns())
                .withSocketFactory(chain.getSocketFactory())
                .withRetryOnConnectionFailure(chain.getRetryOnConnectionFailure());
    }

    static long measureBytes(OkHttpClient client, Request request) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long initialBytes = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            client.newCall(request).execute().close();
        }
        return (threads.getCurrentThreadAllocatedBytes() - initialBytes) / CALLS;
    }
}
JAVA
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
java -Xmx1g -cp 'lib/*' Finding.java | tee seen
tail -n 1 seen | awk '{ exit !($2 >= 400 && $(NF - 1) >= 900) }'
