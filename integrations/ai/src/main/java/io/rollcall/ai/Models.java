package io.rollcall.ai;

import io.rollcall.Rollcall;
import io.rollcall.internal.jdkclient.BalancedHttpClient;
import io.rollcall.internal.okhttp.request.HostHeaderInterceptor;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;

/**
 * Clients and a policy that load-balance requests across model servers, such as vLLM or Ollama. The clients plug into a
 * vendor's SDK or an AI framework. For example:
 *
 * <pre>{@code
 * Rollcall rollcall = Rollcall.builder().registry(url).service("llama", Models.policy()).build();
 * OpenAIClient ai = OpenAIOkHttpClient.builder()
 *         .okHttpClient(Models.httpClient(rollcall))
 *         .baseUrl("http://llama/v1")
 *         .apiKey("none")
 *         .build();
 * }</pre>
 *
 * <p>A conversation stays on the server that has cached its prefix, unless that server has more than its share of the
 * load. If a server rejects a request or fails before the first byte of the response, Rollcall retries on another
 * server. A request is never retried after its response has started.
 *
 * <p>The clients are closed together with their {@link Rollcall}.
 *
 * <p><em>Concurrency:</em> this class and its clients are thread-safe.
 *
 * @since 0.1
 */
public final class Models {
    /** The request header that identifies a conversation for {@link #policy()}. */
    public static final String SESSION = "x-session-id";

    /** The default read and write timeout. The OpenAI and Anthropic SDKs use the same default. */
    private static final Duration SOCKET_TIMEOUT = Duration.ofMinutes(10);

    private static final double MAX_LOAD_FACTOR = 1.25;
    private static final int MAX_ATTEMPTS = 5;

    private Models() {}

    /**
     * Returns the policy for a service of model servers.
     *
     * <p>The policy uses {@code maglev} hashing, and limits each server's load to 1.25 times the average. The hash key
     * is the {@value #SESSION} header. If a request has no such header, the key is derived from the start of the
     * conversation.
     *
     * <p>A request is tried on up to five servers. A request that times out is not retried, because the first server
     * may still be computing. A server that fails to respond to two consecutive requests is temporarily ejected.
     */
    public static ServicePolicy policy() {
        return policy(ServicePolicy.defaults());
    }

    /**
     * Adds the strategy, hash key and retry settings of {@link #policy()} to a copy of {@code base}, and returns the
     * copy. A setting that {@code base} has already changed from its default is not overwritten. The retry policy
     * counts as one setting, so set {@code onTimeout(false)} in a custom retry policy.
     */
    public static ServicePolicy policy(ServicePolicy base) {
        ServicePolicy defaults = ServicePolicy.defaults();
        ServicePolicy.Builder builder = base.toBuilder();
        if (base.strategy().equals(defaults.strategy())) {
            builder.strategy(Strategies.maglev(options -> options.boundedLoad(MAX_LOAD_FACTOR)));
        }
        if (base.hashKey() == null) {
            builder.hashKey(SESSION);
        }
        if (base.retry().equals(defaults.retry())) {
            builder.retry(retry -> retry.attempts(MAX_ATTEMPTS).budget(1).onTimeout(false));
        }
        return builder.build();
    }

    /**
     * Returns a balanced client for openai-java and other libraries that accept an OkHttp client. The default read and
     * write timeouts are ten minutes.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static OkHttpClient httpClient(Rollcall rollcall) {
        return rollcall.httpClient(rollcall.httpClient()
                .newBuilder()
                .readTimeout(SOCKET_TIMEOUT)
                .writeTimeout(SOCKET_TIMEOUT)
                .addInterceptor(new InferenceInterceptor(rollcall, new ConcurrentHashMap<>()))
                .addNetworkInterceptor(InferenceInterceptor::markRejection)
                .addNetworkInterceptor(new HostHeaderInterceptor())
                .addNetworkInterceptor(new StreamInterceptor(rollcall, Duration.ofSeconds(30)))
                .build());
    }

    /**
     * Returns an interceptor that sends calls to services through {@link #httpClient}. Use this method for libraries
     * that accept an interceptor but no OkHttp client. The calls keep the timeouts of the original client and can be
     * cancelled as usual. Add this interceptor last, because later interceptors do not see calls to services.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static Interceptor interceptor(Rollcall rollcall) {
        return new DelegatingInterceptor(rollcall, httpClient(rollcall));
    }

    /**
     * Returns a builder for LangChain4j and other libraries that accept a JDK {@code HttpClient.Builder}. The builder
     * ignores all settings and builds a client that delegates to {@link #httpClient}.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static HttpClient.Builder javaHttpClient(Rollcall rollcall) {
        return BalancedHttpClient.wrap(httpClient(rollcall)).asBuilder();
    }
}
