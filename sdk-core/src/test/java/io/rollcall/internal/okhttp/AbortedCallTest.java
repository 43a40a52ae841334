package io.rollcall.internal.okhttp;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.Rollcall;
import io.rollcall.call.ObservedCall;
import io.rollcall.http.ServiceCallException;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.testing.FrozenInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

class AbortedCallTest {
    private volatile Call rejectedCall;

    @Test
    void explainsRejectionAlthoughTimeoutExpiresBeforeItIsReported() throws IOException {
        ServicePolicy.Builder policy =
                ServicePolicy.builder().bulkhead(b -> b.maxConcurrentCalls(1).maxQueuedCalls(0));
        try (FrozenInstance instance = new FrozenInstance();
                Rollcall rollcall = Rollcall.builder()
                        .registry("static:users=127.0.0.1:" + instance.port())
                        .outgoingCallsTimeout(Duration.ZERO)
                        .callObserver(() -> (_, _, _) -> awaitTimeoutOfRejectedCall())
                        .build()) {
            Request request = new Request.Builder().url("http://users/").build();
            rollcall.service("users").setPolicy(policy.build());
            CompletableFuture<IOException> runningCall =
                    enqueue(rollcall.httpClient().newCall(request));
            await().until(() -> instance.waitingConnections() == 1);
            rollcall.service("users")
                    .setPolicy(policy.timeout(Duration.ofMillis(300)).build());

            rejectedCall = rollcall.httpClient().newCall(request);
            CompletableFuture<IOException> failure = enqueue(rejectedCall);

            assertThat(failure.thenApply(e -> ServiceCallException.find(e).isPresent()))
                    .succeedsWithin(AWAIT_TIMEOUT)
                    .isEqualTo(true);
            assertThat(runningCall).isNotDone();
        }
    }

    private ObservedCall awaitTimeoutOfRejectedCall() {
        if (rejectedCall != null) {
            // On a busy machine, the timeout expires before its timer starts, and nothing cancels the call.
            long startNanos = System.nanoTime();
            await().until(() -> rejectedCall.isCanceled()
                    || System.nanoTime() - startNanos > Duration.ofSeconds(2).toNanos());
        }
        return ObservedCall.IGNORED;
    }

    private static CompletableFuture<IOException> enqueue(Call call) {
        CompletableFuture<IOException> failure = new CompletableFuture<>();
        call.enqueue(new Callback() {
            @Override
            public void onResponse(Call sameCall, Response response) {
                response.close();
            }

            @Override
            public void onFailure(Call sameCall, IOException e) {
                failure.complete(e);
            }
        });
        return failure;
    }
}
