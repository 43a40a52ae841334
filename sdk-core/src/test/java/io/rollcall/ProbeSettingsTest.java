package io.rollcall;

import static org.awaitility.Awaitility.await;

import io.rollcall.event.RollcallListener;
import io.rollcall.loadbalancer.event.InstanceEjectedEvent;
import io.rollcall.loadbalancer.event.InstanceReturnedEvent;
import io.rollcall.mock.net.TcpProxy;
import io.rollcall.testing.HttpInstance;
import io.rollcall.testing.LongTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an instance whose host name only the client's own DNS resolver knows. */
class ProbeSettingsTest {
    private final AtomicBoolean isEjected = new AtomicBoolean();

    private final RollcallListener listener = new RollcallListener() {
        @Override
        public void onInstanceEjected(InstanceEjectedEvent event) {
            isEjected.set(true);
        }

        @Override
        public void onInstanceReturned(InstanceReturnedEvent event) {
            isEjected.set(false);
        }
    };

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void probeBringsInstanceBackWithResolverOfClient(boolean catchesFailure) {
        try (HttpInstance server = HttpInstance.start("users", "u-1");
                TcpProxy instance = TcpProxy.to(
                        URI.create("http://" + server.instance().build().authority()));
                Rollcall rollcall = LongTimeouts.builder()
                        .registry("static:users=users-1.invalid:"
                                + instance.address().getPort() + ","
                                + server.instance().build().authority())
                        .outgoingCallsTimeout(Duration.ZERO)
                        .listener(listener)
                        .build()) {
            OkHttpClient.Builder client =
                    rollcall.httpClient().newBuilder().dns(host -> List.of(InetAddress.getLoopbackAddress()));
            if (catchesFailure) {
                client.addInterceptor(chain -> {
                    try {
                        return chain.proceed(chain.request());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
            Request request = new Request.Builder().url("http://users/").build();
            instance.refuse();
            await().ignoreExceptions().until(() -> {
                client.build().newCall(request).execute().close();
                return isEjected.get();
            });

            instance.heal();

            await().atMost(Duration.ofSeconds(25)).untilFalse(isEjected);
        }
    }
}
