package io.rollcall.consul;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.http.EndpointClient;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Dispatcher;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The HTTP client of one agent. It limits the size of responses and the time of calls, follows no redirect (the API has
 * none, and the token would be sent along), and turns every failure into a {@link RegistryException}.
 *
 * <p><b>Concurrency.</b> Threadsafe. A call runs on the caller's thread; a blocking query occupies one of the
 * dispatcher's threads.
 */
final class Agent extends EndpointClient {
    private static final MediaType JSON = MediaType.get("application/json");

    private static final RegistryFailures.Advice ADVICE = new RegistryFailures.Advice(
            "Check that the Consul agent runs and can be reached from here. If it closes connections,"
                    + " check its limits.http_max_conns_per_client.",
            "Check the registry's URL: it is not the HTTP API of a Consul agent.",
            "Check the ACL token and its policy (service write, and service and node read).");

    final QueryLimit queryLimit;
    private final AclToken token;
    private final ExecutorService queryThreads;
    private final OkHttpClient callClient;
    private final OkHttpClient queryClient;

    /**
     * A client for the agent at {@code url}.
     *
     * @param context with the credentials that {@link ConsulUrl#credentials} has chosen
     * @param watches bounds the blocking queries
     */
    Agent(ConsulUrl url, BackendContext context, WatchConfig watches) {
        super(url.toString(), ADVICE, context, url.path().build());
        this.token = new AclToken(context.credentials());
        this.queryLimit = new QueryLimit(url.toString(), watches.queries(), context.clock());
        int queries = watches.maxQueries();
        // The dispatcher bounds their number; a bound here would refuse a call while a thread is about to end.
        this.queryThreads =
                new ThreadPoolExecutor(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                    Thread thread = new Thread(task, "rollcall-watch " + url);
                    thread.setDaemon(true);
                    return thread;
                });
        Dispatcher dispatcher = new Dispatcher(queryThreads);
        dispatcher.setMaxRequests(queries);
        dispatcher.setMaxRequestsPerHost(queries);
        this.callClient = client.newBuilder().addInterceptor(token).build();
        Duration longest = watches.longestWait().plus(context.requestTimeout());
        this.queryClient = callClient
                .newBuilder()
                .dispatcher(dispatcher)
                .callTimeout(longest)
                .readTimeout(longest)
                .build();
    }

    Request get(HttpUrl from) {
        return authorized(from).build();
    }

    Request put(HttpUrl to, ObjectNode body) {
        return authorized(to).put(RequestBody.create(Json.write(body), JSON)).build();
    }

    Request put(HttpUrl to) {
        return authorized(to).put(RequestBody.create(new byte[0])).build();
    }

    private Request.Builder authorized(HttpUrl to) {
        return token.addTo(new Request.Builder().url(to));
    }

    /**
     * Executes {@code request} and returns its successful response.
     *
     * @param operation for messages, such as {@code registering order-service/o-1}
     * @param missing the kind of failure that a 404 is
     */
    AgentResponse call(String operation, Request request, Kind missing) {
        AgentResponse response = execute(operation, request);
        if (!response.isSuccess()) {
            throw refused(operation, response, missing);
        }
        return response;
    }

    /** Executes {@code request} and returns its response, whatever its status. */
    AgentResponse execute(String operation, Request request) {
        try (Response response = newCall(callClient, operation, request).execute()) {
            return AgentResponse.of(response);
        } catch (IOException e) {
            throw broken(operation, e);
        }
    }

    /** A call that may block for as long as a blocking query may. */
    Call query(String operation, Request request) {
        return newCall(queryClient, operation, request);
    }

    /** Runs {@code task} on a query thread after a delay. */
    void later(long nanos, Runnable task) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, this::onQueryThread)
                .execute(task);
    }

    private void onQueryThread(Runnable task) {
        try {
            queryThreads.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            task.run(); // This client is closed, or the JVM cannot create a thread. The task reports that.
        }
    }

    /**
     * An unsuccessful response. Consul reports errors as text, and is not strict about the status: an unknown check, a
     * refused token and a missing leader may all be a 500.
     *
     * @param missing the kind of failure that a 404 is: an unknown instance, or a wrong URL
     */
    RegistryException refused(String operation, AgentResponse response, Kind missing) {
        String text = Untrusted.line(new String(response.body(), StandardCharsets.UTF_8));
        if (response.isConnectionLimit()) {
            queryLimit.rejected();
            return failures.failed(Kind.UNAVAILABLE, operation, response.status() + ", " + text, QueryLimit.ADVICE);
        }
        return failures.failed(
                kindOf(response.status(), text, missing),
                operation,
                response.status() + (text.isEmpty() ? "" : ", " + text));
    }

    private static Kind kindOf(int status, String text, Kind missing) {
        if (text.contains("does not have associated TTL") || text.contains("Unknown check")) {
            return Kind.NOT_FOUND;
        }
        return AclToken.isRefusal(status, text) ? Kind.UNAUTHORIZED : RegistryFailures.kindOf(status, missing);
    }

    /** The token of requests made now, or null if there is none. */
    @Nullable
    String token() {
        return token.current();
    }

    @Override
    public void close() {
        super.close();
        queryClient.dispatcher().cancelAll();
        queryThreads.shutdown();
    }
}
