package io.rollcall.registry.internal.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.util.function.Supplier;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.EventListener;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * A connection pool that is replaced after a timeout or a 5xx response. A load balancer moves only new connections away
 * from a broken node, and OkHttp keeps a connection for as long as the node responds at all, even if only to pings.
 * Calls in progress run to their end, because a node that is too slow for lists may still push changes.
 *
 * <p>This class is thread-safe.
 */
public final class RenewablePool {
    private final Supplier<ConnectionPool> poolFactory;
    private final boolean retiresOnServerError;
    private volatile ConnectionPool currentPool;

    public RenewablePool(Supplier<ConnectionPool> poolFactory) {
        this(poolFactory, true);
    }

    private RenewablePool(Supplier<ConnectionPool> poolFactory, boolean retiresOnServerError) {
        this.poolFactory = poolFactory;
        this.retiresOnServerError = retiresOnServerError;
        this.currentPool = poolFactory.get();
    }

    /**
     * Creates a pool for requests whose normal response can have a 5xx status. If a response shows a broken node, the
     * caller must call {@link #retireConnections}.
     */
    public static RenewablePool ignoringStatus(Supplier<ConnectionPool> poolFactory) {
        return new RenewablePool(poolFactory, false);
    }

    /** Creates a call with the settings of {@code client} and a connection of this pool. */
    public Call newCall(OkHttpClient client, Request request) {
        ConnectionPool pool = currentPool;
        return HttpClients.derivedFrom(client)
                .connectionPool(pool)
                .eventListener(new FailureListener(pool))
                .build()
                .newCall(request);
    }

    /** Closes each existing connection as soon as it is idle. Later calls use new connections. */
    public void retireConnections() {
        retirePool(currentPool);
    }

    private void retirePool(ConnectionPool pool) {
        synchronized (this) {
            if (pool.equals(currentPool)) {
                currentPool = poolFactory.get();
            }
        }
        pool.evictAll();
    }

    private final class FailureListener extends EventListener {
        private final ConnectionPool pool;

        FailureListener(ConnectionPool pool) {
            this.pool = pool;
        }

        @Override
        public void responseHeadersEnd(Call call, Response response) {
            if (retiresOnServerError && response.code() >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
                retirePool(pool);
            }
        }

        @Override
        public void callFailed(Call call, IOException e) {
            if (e instanceof InterruptedIOException && !Thread.currentThread().isInterrupted()) {
                retirePool(pool);
            } else {
                callEnd(call);
            }
        }

        @Override
        public void callEnd(Call call) {
            // Idle connections of a retired pool would count toward the server's limit, such as Consul's 200 per host.
            if (!pool.equals(currentPool)) {
                pool.evictAll();
            }
        }
    }
}
