package io.rollcall.internal.okhttp.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.internal.okhttp.CallRuntime;
import io.rollcall.internal.okhttp.TestedService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServicePoolsTest {
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(5);

    private final TestedService users =
            TestedService.on(CallRuntime.real(), CallRuntime.config().withKeepAlive(KEEP_ALIVE), policy -> policy);

    @AfterEach
    void close() {
        users.close();
    }

    @Test
    void keepsConnectionsOfLargeBurst() throws IOException {
        users.start();

        burst(users.client(), TestedService.request().build(), 300);

        assertThat(users.pool().idleConnectionCount()).isEqualTo(300);
        assertThat(users.client().connectionPool().connectionCount()).isZero();
    }

    @Test
    void usesPoolThatApplicationSupplied() throws IOException {
        users.start();
        ConnectionPool custom = new ConnectionPool();

        burst(
                users.client().newBuilder().connectionPool(custom).build(),
                TestedService.request().build(),
                1);

        assertThat(custom.connectionCount()).isEqualTo(1);
        assertThat(users.pool().connectionCount()).isZero();
    }

    @Test
    void closesConnectionsOfEvictedService() throws IOException {
        users.start();
        users.text(TestedService.request().build());
        ConnectionPool pool = users.pool();
        assertThat(pool.connectionCount()).isEqualTo(1);

        users.clients.forget(users.balancer.service());

        await().atMost(Duration.ofMinutes(1)).until(() -> pool.connectionCount() == 0);
    }

    @Test
    void closesConnectionsOfLeastRecentlyCalledServiceAboveTotalLimit() throws IOException {
        users.start();
        Request direct = new Request.Builder()
                .url("http://" + users.balancer.choose().authority())
                .build();
        ServicePools pools = new ServicePools(KEEP_ALIVE, 4, Runnable::run);
        List<ConnectionPool> called = List.of(pools.of("a"), pools.of("b"), pools.of("c"));
        for (ConnectionPool pool : called) {
            burst(users.client().newBuilder().connectionPool(pool).build(), direct, 2);
        }

        for (int call = 0; call < ServicePools.CALLS_PER_CHECK; call++) {
            pools.of("a");
        }

        assertThat(called).map(ConnectionPool::connectionCount).containsExactly(2, 0, 2);
        pools.evictAll();
    }

    /** Keeps all responses open until the last one has arrived, so that each call needs a connection. */
    private static void burst(OkHttpClient client, Request request, int calls) throws IOException {
        List<Response> open = new ArrayList<>();
        for (int call = 0; call < calls; call++) {
            open.add(client.newCall(request).execute());
        }
        for (Response response : open) {
            response.body().string();
        }
    }
}
