package io.rollcall.ai.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.internal.call.CallTimer;
import io.rollcall.internal.okhttp.request.HostHeaderInterceptor;
import io.rollcall.internal.okhttp.request.Pinned;
import io.rollcall.loadbalancer.route.Subset;
import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * Sends all requests of an MCP session to the instance that created the session. A rejected request is never retried on
 * another instance, because other instances do not know the session.
 *
 * <p>If the instance drains or deregisters, this class opens a replacement session on another instance. Running calls
 * finish on the old instance. If the instance dies, the MCP client receives a 404 response and starts a new session.
 *
 * <p>This class is thread-safe.
 *
 * @param client sends the requests that close old sessions
 * @param sessions the sessions, keyed by service name and by the session ID that the MCP client knows
 */
record ToolSessions(Rollcall rollcall, OkHttpClient client, Map<String, Session> sessions) implements Interceptor {
    private static final String ID = "Mcp-Session-Id";
    private static final RequestBody INITIALIZED =
            RequestBody.create("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}".getBytes(UTF_8));

    private static final int NOT_FOUND = 404;
    private static final int NOT_ALLOWED = 405;
    /** The read timeout can be long, because the MCP client applies its own timeout to each request. */
    private static final int READ_TIMEOUT_SECONDS = 600;

    /**
     * A session on one instance.
     *
     * @param begin the MCP client's request that created the session
     * @param calls the running calls, and possibly some completed calls
     */
    record Session(ServiceInstance instance, String id, Request begin, Set<Call> calls) {

        static @Nullable Session fromResponse(Request begin, Response response) {
            String id = response.header(ID);
            ServiceInstance instance = response.request().tag(ServiceInstance.class);
            return id == null || instance == null
                    ? null
                    : new Session(instance, id, begin, ConcurrentHashMap.newKeySet());
        }

        Request at(Request.Builder request) {
            return request.header(ID, id)
                    .tag(ServiceInstance.class, instance)
                    .tag(Pinned.class, Pinned.TAG)
                    .build();
        }
    }

    static OkHttpClient client(Rollcall rollcall) {
        OkHttpClient client = rollcall.httpClient()
                .newBuilder()
                .addNetworkInterceptor(new HostHeaderInterceptor())
                .build();
        return rollcall.httpClient(client.newBuilder()
                .addInterceptor(new ToolSessions(rollcall, client, new ConcurrentHashMap<>()))
                .build());
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Request request = chain.request();
        boolean ends = request.method().equals("DELETE");
        // The notification stream (GET) has no timeout, because it may be idle indefinitely.
        int readTimeout = switch (request.method()) {
            case "DELETE" -> 1;
            case "GET" -> 0;
            default -> READ_TIMEOUT_SECONDS;
        };
        Chain timed = chain.withReadTimeout(readTimeout, TimeUnit.SECONDS);
        String service = request.url().host() + " ";
        if (request.header(ID) == null) {
            Response response = timed.proceed(request);
            Session begun = Session.fromResponse(request, response);
            if (begun != null) {
                sessions.put(service + begun.id(), begun);
            }
            return response;
        }
        String name = service + request.header(ID);
        Session session = ends ? sessions.remove(name) : sessions.get(name);
        if (session == null) {
            return respondSessionLost(name, null, request);
        }
        try {
            if (!ends && leaves(session.instance())) {
                session = moveSession(name, session, chain);
            }
            if (request.method().equals("POST")) {
                session.calls().removeIf(this::isOver);
                session.calls().add(chain.call());
            }
            Response response = timed.proceed(session.at(request.newBuilder()));
            if (response.code() != NOT_FOUND) {
                // The client must keep using its original session ID.
                return response.newBuilder().removeHeader(ID).build();
            }
            response.close();
            // If the session's instance has left, the 404 came from a different instance. Open a replacement session
            // on an instance that is up, and retry.
            return ends || !leaves(session.instance()) ? respondSessionLost(name, session, request) : intercept(chain);
        } catch (IOException e) {
            if (e instanceof InterruptedIOException || chain.call().isCanceled()) {
                throw e;
            }
            return respondSessionLost(
                    name, session, request); // Discard the session, because its next call would fail too.
        }
    }

    /**
     * Returns true if this instance is no longer UP and at least one other instance is UP. An instance that the
     * policy's {@code require} excludes counts as removed.
     */
    private boolean leaves(ServiceInstance instance) {
        DiscoveredService service = rollcall.service(instance.service());
        List<Subset> required = service.policy().required();
        List<String> up = service.instances().stream()
                .filter(other -> other.status() == InstanceStatus.UP)
                .filter(other -> required.stream().allMatch(subset -> subset.contains(other)))
                .map(ServiceInstance::id)
                .toList();
        return !up.isEmpty() && !up.contains(instance.id());
    }

    private Session moveSession(String name, Session last, Chain chain) throws IOException {
        synchronized (last) {
            Session next = sessions.getOrDefault(name, last);
            if (next != last) {
                return next;
            }
            // Close the old session first, because its notification stream delays the server's shutdown.
            end(last, chain.request());
            Request.Builder begin = last.begin().newBuilder();
            chain.request().headers("Authorization").forEach(latest -> begin.header("Authorization", latest));
            try (Response response = chain.proceed(begin.build())) {
                next = Session.fromResponse(begin.build(), response);
            }
            if (next == null) {
                throw new IOException("Failed to move the MCP session: the new instance returned no session ID.");
            }
            chain.proceed(next.at(begin.post(INITIALIZED))).close();
            sessions.replace(name, next);
            return next;
        }
    }

    /**
     * Closes a session on its instance after the session's running calls have completed. Servers built with the Python
     * SDK abort running calls when their session is closed.
     */
    private void end(Session last, Request latest) {
        if (!last.calls().stream().allMatch(this::isOver)) {
            CallTimer.schedule(Duration.ofMillis(100), client.dispatcher().executorService(), () -> end(last, latest));
            return;
        }
        Call end = client.newCall(last.at(latest.newBuilder().delete()));
        end.timeout().timeout(1, TimeUnit.SECONDS);
        try {
            end.execute().close();
        } catch (IOException e) {
            // The instance has already stopped.
        }
    }

    private boolean isOver(Call call) {
        return !client.dispatcher().runningCalls().contains(call);
    }

    /**
     * Builds the response that tells the MCP client that its session is lost. Each 404 response makes the client abort
     * its running calls and start a new session. Only the first POST of a lost session therefore gets a 404, so that
     * the client restarts only once. The request for the notification stream gets a 405, which the client tolerates.
     */
    private Response respondSessionLost(String name, @Nullable Session session, Request request) throws IOException {
        if (request.method().equals("POST")) {
            if (session == null || !sessions.remove(name, session)) {
                throw new IOException("The MCP session was lost with its instance; a new session is being started.");
            }
            end(session, request);
        }
        return new Response.Builder()
                .request(request)
                .protocol(Protocol.HTTP_1_1)
                .code(request.method().equals("GET") ? NOT_ALLOWED : NOT_FOUND)
                .message("MCP session not found")
                .build();
    }
}
