package io.rollcall.call;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.testing.HttpInstance;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests calls that run inside another call to a service whose bulkhead has a single permit. */
class NestedCallsTest {
    private static final Request REQUEST =
            new Request.Builder().url("http://accounts/me").build();

    private final HttpInstance accounts = HttpInstance.start("accounts", "a-1", exchange -> {
        boolean allowed = exchange.getRequestURI().getPath().equals("/token")
                || exchange.getRequestHeaders().containsKey("Authorization");
        HttpInstance.sendResponse(exchange, allowed ? 200 : 401, "ok");
    });
    private final Rollcall rollcall = Rollcall.builder()
            .registry("static:accounts=" + accounts.instance().build().authority())
            .lookupTimeout(AWAIT_TIMEOUT)
            .defaultPolicy(
                    policy -> policy.bulkhead(b -> b.maxConcurrentCalls(1).maxQueuedCalls(0)))
            .build();

    @AfterEach
    void stop() {
        rollcall.close();
        accounts.close();
    }

    @Test
    void authenticatorUsesPermitOfItsCall() throws IOException {
        OkHttpClient client = rollcall.httpClient(new OkHttpClient.Builder()
                .authenticator((route, response) -> withToken(response.request()))
                .build());

        try (Response response = client.newCall(REQUEST).execute()) {
            assertThat(response.code()).isEqualTo(200);
        }
    }

    @Test
    void interceptorUsesPermitOfItsAsynchronousCall() {
        OkHttpClient client = rollcall.httpClient(new OkHttpClient.Builder()
                .addInterceptor(chain -> chain.proceed(withToken(chain.request())))
                .build());
        CompletableFuture<Integer> status = new CompletableFuture<>();

        client.newCall(REQUEST).enqueue(new Callback() {
            @Override
            public void onFailure(Call call, IOException e) {
                status.completeExceptionally(e);
            }

            @Override
            public void onResponse(Call call, Response response) {
                response.close();
                status.complete(response.code());
            }
        });

        assertThat(status).succeedsWithin(AWAIT_TIMEOUT).isEqualTo(200);
    }

    @Test
    void senderOfCustomClientUsesPermitOfItsCall() throws IOException {
        DiscoveredService service = rollcall.service("accounts");

        String reply = service.call(
                CallRequest.nonIdempotent("outer"),
                outer -> service.call(CallRequest.nonIdempotent("inner"), inner -> "token"));

        assertThat(reply).isEqualTo("token");
    }

    private Request withToken(Request request) throws IOException {
        Request token = new Request.Builder().url("http://accounts/token").build();
        try (Response response = rollcall.httpClient().newCall(token).execute()) {
            return request.newBuilder()
                    .header("Authorization", response.body().string())
                    .build();
        }
    }
}
