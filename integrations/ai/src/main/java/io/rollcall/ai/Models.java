package io.rollcall.ai;

import io.rollcall.Rollcall;
import io.rollcall.internal.http.ServerAddress;
import io.rollcall.internal.http.jdk.BalancedHttpClient;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.strategy.Strategies;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;

/**
 * Balances calls to servers of one model, such as vLLM or Ollama, that an application makes by a vendor's SDK or a
 * framework:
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
 * <p>A conversation stays with the server that has its prefix in the cache, as long as this one has no more than its
 * share of the calls. A question that a server refused, or left without a byte of its answer, goes to another one. An
 * answer that has begun is never asked for again.
 *
 * <p>All clients end with their {@link Rollcall}. Threadsafe.
 *
 * @since 0.1
 */
public final class Models {
    /** The header that names a conversation, in {@link #policy()}. */
    public static final String SESSION = "x-session-id";

    /** As the vendors' SDKs wait, unless they or the application set another time. */
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(10);

    private static final double MOST_OF_SHARE = 1.25;
    private static final int SERVERS_ASKED = 5;

    private Models() {}

    /**
     * The policy for a service of model servers: {@code maglev} with bounded load, by the header {@value #SESSION} or
     * else by what stays the same in a conversation. Up to five servers are asked, but after a timeout no other one:
     * the first may still compute. A server that leaves two questions in a row without an answer gets none for a while.
     */
    public static ServicePolicy policy() {
        return policy(ServicePolicy.defaults());
    }

    /** Like {@link #policy()}, but what {@code stated} has changed of the defaults stays. */
    public static ServicePolicy policy(ServicePolicy stated) {
        ServicePolicy defaults = ServicePolicy.defaults();
        ServicePolicy.Builder policy = stated.toBuilder();
        if (stated.strategy().equals(defaults.strategy())) {
            policy.strategy(Strategies.maglev(options -> options.boundedLoad(MOST_OF_SHARE)));
        }
        if (stated.hashKey() == null) {
            policy.hashKey(SESSION);
        }
        if (stated.retry().equals(defaults.retry())) {
            policy.retry(retry -> retry.attempts(SERVERS_ASKED).budget(1).onTimeout(false));
        }
        return policy.build();
    }

    /**
     * The client for openai-java, and for other code that takes an OkHttp client. Without a timeout of its caller, it
     * waits ten minutes for each byte.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static OkHttpClient httpClient(Rollcall rollcall) {
        return rollcall.httpClient(rollcall.httpClient()
                .newBuilder()
                .readTimeout(LONGEST_SILENCE)
                .writeTimeout(LONGEST_SILENCE)
                .addInterceptor(new Questions(rollcall, new ConcurrentHashMap<>()))
                .addNetworkInterceptor(Questions::marked)
                .addNetworkInterceptor(new ServerAddress())
                .addNetworkInterceptor(new FirstByte(rollcall, Duration.ofSeconds(30)))
                .build());
    }

    /**
     * For code that takes only an interceptor: calls to services go through {@link #httpClient}, with the timeouts of
     * the caller's client, and end when the caller cancels them. Add it last: no later interceptor sees these calls.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static Interceptor interceptor(Rollcall rollcall) {
        return new Detour(rollcall, httpClient(rollcall));
    }

    /**
     * For LangChain4j, and other code that takes a builder of the JDK's client: it builds {@link #httpClient} as such a
     * client, whatever it is told.
     *
     * @throws IllegalStateException if {@code rollcall} is closed
     */
    public static HttpClient.Builder javaHttpClient(Rollcall rollcall) {
        return BalancedHttpClient.over(httpClient(rollcall)).asBuilder();
    }
}
