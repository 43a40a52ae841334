package io.rollcall.spring.propagation;

import io.micrometer.context.ContextSnapshot;
import io.micrometer.context.ContextSnapshotFactory;
import java.util.List;
import java.util.stream.Gatherers;
import org.springframework.web.client.RestClient;

class UserNames {
    static List<String> findAll(RestClient balancedClient, List<String> ids) {
        ContextSnapshot snapshot = ContextSnapshotFactory.builder().build().captureAll();
        return ids.stream()
                .gather(Gatherers.mapConcurrent(20, id -> {
                    try (var _ = snapshot.setThreadLocals()) {
                        return balancedClient
                                .get()
                                .uri("http://user-service/users/{id}", id)
                                .retrieve()
                                .body(String.class);
                    }
                }))
                .toList();
    }
}
