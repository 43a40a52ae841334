package io.rollcall.heap;

import java.time.Duration;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;

class EvictingPools {
    static HttpClient createClient() {
        return HttpClient.create(ConnectionProvider.builder("services")
                .maxConnections(500) // for each address, as in the global pool
                .evictInBackground(Duration.ofSeconds(30))
                .disposeInactivePoolsInBackground(Duration.ofSeconds(30), Duration.ofMinutes(10))
                .build());
    }
}
