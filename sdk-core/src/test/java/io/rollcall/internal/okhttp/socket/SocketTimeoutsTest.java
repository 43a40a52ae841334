package io.rollcall.internal.okhttp.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.TestedService;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketTimeoutsTest {
    private static final int MINUTE_MILLIS = 60_000;

    @AutoClose
    private final TestedService users = TestedService.onRealTime();

    private final List<Integer> connectReadWrite = new CopyOnWriteArrayList<>();
    private final Interceptor timeoutRecorder = chain -> {
        connectReadWrite.addAll(
                List.of(chain.connectTimeoutMillis(), chain.readTimeoutMillis(), chain.writeTimeoutMillis()));
        return chain.proceed(chain.request());
    };
    private final OkHttpClient.Builder builder =
            users.clients.builtInClient().newBuilder().addNetworkInterceptor(timeoutRecorder);

    SocketTimeoutsTest() {
        users.start();
    }

    @Test
    void keepsDefaultsWithoutLongerTimeout() throws IOException {
        setPolicy(policy -> policy.timeout(Duration.ofSeconds(9)));
        call(builder.build());

        assertThat(connectReadWrite).map(millis -> millis / 1000).containsExactly(2, 10, 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void longerTimeoutRaisesReadAndWriteTimeouts(boolean perAttempt) throws IOException {
        Duration minute = Duration.ofMillis(MINUTE_MILLIS);
        setPolicy(policy -> perAttempt ? policy.attemptTimeout(minute) : policy.timeout(minute));

        call(builder.build());
        call(users.clients.newBalancedClient(new OkHttpClient.Builder()
                .addNetworkInterceptor(timeoutRecorder)
                .build()));

        assertThat(connectReadWrite)
                .containsExactly(2_000, MINUTE_MILLIS, MINUTE_MILLIS, 10_000, MINUTE_MILLIS, MINUTE_MILLIS);
    }

    @Test
    void keepsTimeoutThatUserSet() throws IOException {
        setPolicy(policy -> policy.timeout(Duration.ofMillis(MINUTE_MILLIS)));
        call(builder.readTimeout(Duration.ofSeconds(10)).build());

        assertThat(connectReadWrite).containsExactly(2_000, 10_000, MINUTE_MILLIS);
    }

    @Test
    void jdkClientHasOnlyTimeoutsThatUserSet() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://users/")).build();

        BalancedHttpClient.wrap(builder.build()).send(request, BodyHandlers.discarding());
        BalancedHttpClient.wrap(builder.readTimeout(Duration.ofSeconds(10)).build())
                .send(request, BodyHandlers.discarding());

        assertThat(connectReadWrite).containsExactly(2_000, 0, 0, 2_000, 10_000, 0);
    }

    private void setPolicy(UnaryOperator<ServicePolicy.Builder> change) {
        users.balancer.setPolicy(change.apply(ServicePolicy.builder()).build());
    }

    private static void call(OkHttpClient client) throws IOException {
        client.newCall(TestedService.request().build()).execute().close();
    }
}
