#!/usr/bin/env bash
# WireMock 3.13.2 and 4.0.0-beta.38 (org.wiremock:wiremock-standalone) change the case of the charset in a request's
# Content-Type header before they match it, and they change it in opposite directions. OkHttp sends "charset=utf-8".
#
# Expected: a stub with equalTo(value) matches a request whose header has that very value.
# Seen: 3.13.2 never matches "application/json; charset=utf-8", and 4.0.0-beta.38 never matches the same value with "UTF-8".
# No equalTo therefore works with both versions. equalToIgnoreCase does.
set -euo pipefail

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
cd "$dir"

cat > Finding.java <<'JAVA'
import static com.github.tomakehurst.wiremock.client.WireMock.*;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;

import com.github.tomakehurst.wiremock.WireMockServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;

public class Finding {
    public static void main(String[] args) throws Exception {
        WireMockServer server = new WireMockServer(options().bindAddress("127.0.0.1").dynamicPort());
        server.start();
        for (String charset : new String[] {"utf-8", "UTF-8"}) {
            String type = "application/json; charset=" + charset;
            server.resetAll();
            server.stubFor(post("/exact").withHeader("Content-Type", equalTo(type)).willReturn(ok()));
            server.stubFor(post("/any-case").withHeader("Content-Type", equalToIgnoreCase(type)).willReturn(ok()));
            System.out.printf("%s, %s: equalTo %d, equalToIgnoreCase %d%n",
                    args[0], charset, send(server, "/exact", type), send(server, "/any-case", type));
        }
        System.exit(0);
    }

    static int send(WireMockServer server, String path, String type) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", type)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode();
    }
}
JAVA
for version in 3.13.2 4.0.0-beta.38; do
  mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy -Dartifact="org.wiremock:wiremock-standalone:$version" -DoutputDirectory="$version" >&2
  java -cp "$version/*" Finding.java "$version" 2>>log
done | tee seen
diff seen - <<'SEEN'
3.13.2, utf-8: equalTo 404, equalToIgnoreCase 200
3.13.2, UTF-8: equalTo 200, equalToIgnoreCase 200
4.0.0-beta.38, utf-8: equalTo 200, equalToIgnoreCase 200
4.0.0-beta.38, UTF-8: equalTo 404, equalToIgnoreCase 200
SEEN
