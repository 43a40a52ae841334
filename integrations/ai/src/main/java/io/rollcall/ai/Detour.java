package io.rollcall.ai;

import io.rollcall.Rollcall;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/** Sends the calls to services through another client. They end with the caller's own. Threadsafe. */
record Detour(Rollcall rollcall, OkHttpClient client) implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        if (rollcall.serviceOf(chain.request().url().uri()).isEmpty()) {
            return chain.proceed(chain.request());
        }
        Call balanced = client.newBuilder()
                .readTimeout(Duration.ofMillis(chain.readTimeoutMillis()))
                .writeTimeout(Duration.ofMillis(chain.writeTimeoutMillis()))
                .build()
                .newCall(chain.request());
        // The caller's call ends for OkHttp where this interceptor returns, though its limit holds for the body, too.
        balanced.timeout().timeout(chain.call().timeout().timeoutNanos(), TimeUnit.NANOSECONDS);
        chain.call().addEventListener(new EventListener() {
            @Override
            public void canceled(Call call) {
                balanced.cancel();
            }
        });
        if (chain.call().isCanceled()) {
            balanced.cancel();
        }
        return balanced.execute();
    }
}
