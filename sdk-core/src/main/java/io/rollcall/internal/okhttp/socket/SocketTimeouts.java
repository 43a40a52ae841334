package io.rollcall.internal.okhttp.socket;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Raises OkHttp's default read and write timeouts if the user has configured a longer timeout in Rollcall. The defaults
 * would otherwise end the call too early. Timeouts that the user set on the client are never changed.
 */
public final class SocketTimeouts {
    private static final int OKHTTP_DEFAULT_MILLIS = 10_000;

    /**
     * A marker value for a timeout that the user did not set. The marker is OkHttp's default plus one millisecond. If
     * the user later sets a timeout of exactly 10 s, Rollcall can tell it apart from the default.
     */
    private static final int UNSET_MARKER_MILLIS = OKHTTP_DEFAULT_MILLIS + 1;

    private SocketTimeouts() {}

    /** Sets a marker value on {@code builder} for each timeout that {@code base} has left at OkHttp's default. */
    public static void markDefaults(OkHttpClient base, OkHttpClient.Builder builder) {
        if (base.readTimeoutMillis() == OKHTTP_DEFAULT_MILLIS) {
            builder.readTimeout(Duration.ofMillis(UNSET_MARKER_MILLIS));
        }
        if (base.writeTimeoutMillis() == OKHTTP_DEFAULT_MILLIS) {
            builder.writeTimeout(Duration.ofMillis(UNSET_MARKER_MILLIS));
        }
    }

    /** Disables the timeouts that the user did not set. */
    public static Interceptor.Chain withoutDefaults(Interceptor.Chain chain) {
        return replaceDefaults(chain, 0);
    }

    /** Returns {@code chain} with its default timeouts raised to the longest timeout of {@code policy}. */
    public static Interceptor.Chain forPolicy(Interceptor.Chain chain, ServicePolicy policy) {
        int maxTimeoutMillis = Math.max(toMillis(policy.timeout()), toMillis(policy.attemptTimeout()));
        return maxTimeoutMillis > UNSET_MARKER_MILLIS ? replaceDefaults(chain, maxTimeoutMillis) : chain;
    }

    private static int toMillis(@Nullable Duration timeout) {
        return timeout == null ? 0 : (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    private static Interceptor.Chain replaceDefaults(Interceptor.Chain chain, int millis) {
        Interceptor.Chain result = chain;
        if (chain.readTimeoutMillis() == UNSET_MARKER_MILLIS) {
            result = result.withReadTimeout(millis, TimeUnit.MILLISECONDS);
        }
        if (chain.writeTimeoutMillis() == UNSET_MARKER_MILLIS) {
            result = result.withWriteTimeout(millis, TimeUnit.MILLISECONDS);
        }
        return result;
    }
}
