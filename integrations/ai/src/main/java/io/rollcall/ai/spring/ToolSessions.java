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
    private static final String SESSION_ID_HEADER = "Mcp-Session-Id";
    private static final RequestBody INITIALIZED_NOTIFICATION =
            RequestBody.create("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}".getBytes(UTF_8));

    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    /** The read timeout can be long, because the MCP client applies its own timeout to each request. */
    private static final int READ_TIMEOUT_SECONDS = 600;

    /**
     * A session on one instance.
     *
     * @param initRequest the MCP client's request that created the session
     * @param calls the running calls, and possibly some completed calls
     */
    record Session(ServiceInstance instance, String id, Request initRequest, Set<Call> calls) {

        static @Nullable Session fromResponse(Request initRequest, Response response) {
            String id = response.header(SESSION_ID_HEADER);
            ServiceInstance instance = response.request().tag(ServiceInstance.class);
            return id == null || instance == null
                    ? null
                    : new Session(instance, id, initRequest, ConcurrentHashMap.newKeySet());
        }

        Request pinRequest(Request.Builder request) {
            return request.header(SESSION_ID_HEADER, id)
                    .tag(ServiceInstance.class, instance)
                    .tag(Pinned.class, Pinned.TAG)
                    .build();
        }
    }

    static OkHttpClient newClient(Rollcall rollcall) {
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
        boolean isDelete = request.method().equals("DELETE");
        // The notification stream (GET) has no timeout, because it may be idle indefinitely.
        int readTimeout = switch (request.method()) {
            case "DELETE" -> 1;
            case "GET" -> 0;
            default -> READ_TIMEOUT_SECONDS;
        };
        Chain timedChain = chain.withReadTimeout(readTimeout, TimeUnit.SECONDS);
        String keyPrefix = request.url().host() + " ";
        if (request.header(SESSION_ID_HEADER) == null) {
            Response response = timedChain.proceed(request);
            Session newSession = Session.fromResponse(request, response);
            if (newSession != null) {
                sessions.put(keyPrefix + newSession.id(), newSession);
            }
            return response;
        }
        String key = keyPrefix + request.header(SESSION_ID_HEADER);
        Session session = isDelete ? sessions.remove(key) : sessions.get(key);
        if (session == null) {
            return respondSessionLost(key, null, request);
        }
        try {
            if (!isDelete && isLeaving(session.instance())) {
                session = moveSession(key, session, chain);
            }
            if (request.method().equals("POST")) {
                session.calls().removeIf(this::isFinished);
                session.calls().add(chain.call());
            }
            Response response = timedChain.proceed(session.pinRequest(request.newBuilder()));
            if (response.code() != NOT_FOUND) {
                // The client must keep using its original session ID.
                return response.newBuilder().removeHeader(SESSION_ID_HEADER).build();
            }
            response.close();
            // If the session's instance has left, the 404 came from a different instance. Open a replacement session
            // on an instance that is up, and retry.
            return isDelete || !isLeaving(session.instance())
                    ? respondSessionLost(key, session, request)
                    : intercept(chain);
        } catch (IOException e) {
            if (e instanceof InterruptedIOException || chain.call().isCanceled()) {
                throw e;
            }
            return respondSessionLost(
                    key, session, request); // Discard the session, because its next call would fail too.
        }
    }

    /**
     * Returns true if this instance is no longer UP and at least one other instance is UP. An instance that the
     * policy's {@code require} excludes counts as removed.
     */
    private boolean isLeaving(ServiceInstance instance) {
        DiscoveredService service = rollcall.service(instance.service());
        List<Subset> requiredSubsets = service.policy().required();
        List<String> upIds = service.instances().stream()
                .filter(other -> other.status() == InstanceStatus.UP)
                .filter(other -> requiredSubsets.stream().allMatch(subset -> subset.contains(other)))
                .map(ServiceInstance::id)
                .toList();
        return !upIds.isEmpty() && !upIds.contains(instance.id());
    }

    private Session moveSession(String key, Session oldSession, Chain chain) throws IOException {
        synchronized (oldSession) {
            Session newSession = sessions.getOrDefault(key, oldSession);
            if (newSession != oldSession) {
                return newSession;
            }
            // Close the old session first, because its notification stream delays the server's shutdown.
            closeSession(oldSession, chain.request());
            Request.Builder initRequest = oldSession.initRequest().newBuilder();
            chain.request()
                    .headers("Authorization")
                    .forEach(authorization -> initRequest.header("Authorization", authorization));
            try (Response response = chain.proceed(initRequest.build())) {
                newSession = Session.fromResponse(initRequest.build(), response);
            }
            if (newSession == null) {
                throw new IOException("Failed to move the MCP session: the new instance returned no session ID.");
            }
            chain.proceed(newSession.pinRequest(initRequest.post(INITIALIZED_NOTIFICATION)))
                    .close();
            sessions.replace(key, newSession);
            return newSession;
        }
    }

    /**
     * Closes a session on its instance after the session's running calls have completed. Servers built with the Python
     * SDK abort running calls when their session is closed.
     */
    private void closeSession(Session session, Request latestRequest) {
        if (!session.calls().stream().allMatch(this::isFinished)) {
            CallTimer.schedule(
                    Duration.ofMillis(100),
                    client.dispatcher().executorService(),
                    () -> closeSession(session, latestRequest));
            return;
        }
        Call deleteCall =
                client.newCall(session.pinRequest(latestRequest.newBuilder().delete()));
        deleteCall.timeout().timeout(1, TimeUnit.SECONDS);
        try {
            deleteCall.execute().close();
        } catch (IOException e) {
            // The instance has already stopped.
        }
    }

    private boolean isFinished(Call call) {
        return !client.dispatcher().runningCalls().contains(call);
    }

    /**
     * Builds the response that tells the MCP client that its session is lost. Each 404 response makes the client abort
     * its running calls and start a new session. Only the first POST of a lost session therefore gets a 404, so that
     * the client restarts only once. The request for the notification stream gets a 405, which the client tolerates.
     */
    private Response respondSessionLost(String key, @Nullable Session session, Request request) throws IOException {
        if (request.method().equals("POST")) {
            if (session == null || !sessions.remove(key, session)) {
                throw new IOException("The MCP session was lost with its instance; a new session is being started.");
            }
            closeSession(session, request);
        }
        return new Response.Builder()
                .request(request)
                .protocol(Protocol.HTTP_1_1)
                .code(request.method().equals("GET") ? METHOD_NOT_ALLOWED : NOT_FOUND)
                .message("MCP session not found")
                .build();
    }
}
