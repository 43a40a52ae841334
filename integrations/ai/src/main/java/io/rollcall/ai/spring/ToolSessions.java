package io.rollcall.ai.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.Rollcall;
import io.rollcall.internal.http.Pinned;
import io.rollcall.internal.http.ServerAddress;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of an MCP session with the instance that began it. When that leaves, the session goes on with
 * another one, and calls in progress end where they are. When it dies, the client hears that the session is unknown,
 * and begins another one by itself. A rejected request is never retried on another instance, which would not know the
 * session.
 *
 * <p>Threadsafe.
 *
 * @param client for requests of its own
 * @param sessions by the service and the id that the client knows: two services may use the same ids
 */
record ToolSessions(Rollcall rollcall, OkHttpClient client, Map<String, Session> sessions) implements Interceptor {
    private static final String ID = "Mcp-Session-Id";
    private static final RequestBody INITIALIZED =
            RequestBody.create("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}".getBytes(UTF_8));

    private static final int NOT_FOUND = 404;
    private static final int NOT_ALLOWED = 405;
    /** The MCP client has a time limit of its own for each request. */
    private static final int LONGEST_SILENCE_SECONDS = 600;

    /**
     * What an instance knows of a session.
     *
     * @param begin the client's request that began it
     * @param calls those in progress, and maybe others
     */
    record Session(ServiceInstance home, String id, Request begin, Set<Call> calls) {

        static @Nullable Session begun(Request begin, Response response) {
            String id = response.header(ID);
            ServiceInstance home = response.request().tag(ServiceInstance.class);
            return id == null || home == null ? null : new Session(home, id, begin, ConcurrentHashMap.newKeySet());
        }

        Request at(Request.Builder request) {
            return request.header(ID, id)
                    .tag(ServiceInstance.class, home)
                    .tag(Pinned.class, Pinned.TAG)
                    .build();
        }
    }

    static OkHttpClient client(Rollcall rollcall) {
        OkHttpClient client = rollcall.httpClient()
                .newBuilder()
                .addNetworkInterceptor(new ServerAddress())
                .build();
        return rollcall.httpClient(client.newBuilder()
                .addInterceptor(new ToolSessions(rollcall, client, new ConcurrentHashMap<>()))
                .build());
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = chain.request();
        boolean ends = request.method().equals("DELETE");
        // The stream of notifications is silent as long as there are none.
        int silence = ends ? 1 : request.method().equals("GET") ? 0 : LONGEST_SILENCE_SECONDS;
        Chain patient = chain.withReadTimeout(silence, TimeUnit.SECONDS);
        String service = request.url().host() + " ";
        if (request.header(ID) == null) {
            Response response = patient.proceed(request);
            Session begun = Session.begun(request, response);
            if (begun != null) {
                sessions.put(service + begun.id(), begun);
            }
            return response;
        }
        String name = service + request.header(ID);
        Session session = ends ? sessions.remove(name) : sessions.get(name);
        if (session == null) {
            return unknown(name, null, request);
        }
        try {
            if (!ends && leaves(session.home())) {
                session = moved(name, session, chain);
            }
            if (request.method().equals("POST")) {
                session.calls().removeIf(this::isOver);
                session.calls().add(chain.call());
            }
            Response response = patient.proceed(session.at(request.newBuilder()));
            if (response.code() != NOT_FOUND) {
                return response.newBuilder().removeHeader(ID).build(); // The client knows the first one.
            }
            response.close(); // Another instance, as the session's own one is gone.
            return ends || !leaves(session.home()) ? unknown(name, session, request) : intercept(chain);
        } catch (IOException e) {
            if (e instanceof InterruptedIOException || chain.call().isCanceled()) {
                throw e;
            }
            return unknown(name, session, request); // Otherwise the next call would fail, too.
        }
    }

    /** Whether the instance gets no more calls, and others do. */
    private boolean leaves(ServiceInstance home) {
        List<String> up = rollcall.service(home.service()).instances().stream()
                .filter(instance -> instance.status() == InstanceStatus.UP)
                .map(ServiceInstance::id)
                .toList();
        return !up.isEmpty() && !up.contains(home.id());
    }

    private Session moved(String name, Session last, Chain chain) throws IOException {
        synchronized (last) {
            Session next = sessions.getOrDefault(name, last);
            if (next != last) {
                return next;
            }
            end(last, chain.request()); // First, as the stream of notifications holds up the instance's stop.
            Request.Builder begin = last.begin().newBuilder();
            chain.request().headers("Authorization").forEach(latest -> begin.header("Authorization", latest));
            try (Response response = chain.proceed(begin.build())) {
                next = Session.begun(begin.build(), response);
            }
            if (next == null) {
                throw new IOException("The next instance has no sessions.");
            }
            chain.proceed(next.at(begin.post(INITIALIZED))).close();
            sessions.replace(name, next);
            return next;
        }
    }

    /** Ends a session at its instance, but after its calls: servers by the SDK for Python would end them with it. */
    private void end(Session last, Request latest) {
        if (!last.calls().stream().allMatch(this::isOver)) {
            CompletableFuture.delayedExecutor(
                            100, TimeUnit.MILLISECONDS, client.dispatcher().executorService())
                    .execute(() -> end(last, latest));
            return;
        }
        Call end = client.newCall(last.at(latest.newBuilder().delete()));
        end.timeout().timeout(1, TimeUnit.SECONDS);
        try {
            end.execute().close();
        } catch (IOException e) {
            // It has stopped.
        }
    }

    private boolean isOver(Call call) {
        return !client.dispatcher().runningCalls().contains(call);
    }

    /**
     * With each 404 the client begins another session and ends the calls of the one before, so it hears that once, and
     * not from an instance that the session has left. Its stream of notifications does not matter: with 405, it does
     * without.
     */
    private Response unknown(String name, @Nullable Session session, Request request) throws IOException {
        if (request.method().equals("POST")) {
            if (session == null || !sessions.remove(name, session)) {
                throw new IOException("The tools' session has ended with its instance, and another one begins.");
            }
            end(session, request);
        }
        return new Response.Builder()
                .request(request)
                .protocol(Protocol.HTTP_1_1)
                .code(request.method().equals("GET") ? NOT_ALLOWED : NOT_FOUND)
                .message("The session's instance has left")
                .build();
    }
}
