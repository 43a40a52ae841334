package io.rollcall.ai;

import io.rollcall.Rollcall;
import io.rollcall.internal.call.UndeclaredServices;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Response;

/**
 * Intercepts each call whose host is a service name, and sends the request through Rollcall's client instead.
 * Cancelling the original call also cancels the call on Rollcall's client. Thread-safe.
 */
record DelegatingInterceptor(Rollcall rollcall, OkHttpClient client) implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        URI url = chain.request().url().uri();
        if (!isService(url)) {
            return sendToOrdinaryHost(chain, url);
        }
        Call balancedCall = client.newBuilder()
                .readTimeout(Duration.ofMillis(chain.readTimeoutMillis()))
                .writeTimeout(Duration.ofMillis(chain.writeTimeoutMillis()))
                .build()
                .newCall(chain.request());
        // Copy the call timeout, so that it also applies while the response body is read. OkHttp stops timing the
        // original call when this interceptor returns.
        balancedCall.timeout().timeout(chain.call().timeout().timeoutNanos(), TimeUnit.NANOSECONDS);
        chain.call().addEventListener(new EventListener() {
            @Override
            public void canceled(Call call) {
                balancedCall.cancel();
            }
        });
        if (chain.call().isCanceled()) {
            balancedCall.cancel();
        }
        return balancedCall.execute();
    }

    private boolean isService(URI url) {
        return rollcall.serviceOf(url).isPresent();
    }

    private Response sendToOrdinaryHost(Chain chain, URI url) throws IOException {
        try {
            return chain.proceed(chain.request());
        } catch (UnknownHostException e) {
            throw UndeclaredServices.matchesWatchedService(url, this::isService)
                    ? UndeclaredServices.explainDnsFailure(url.getHost(), e)
                    : e;
        }
    }
}
