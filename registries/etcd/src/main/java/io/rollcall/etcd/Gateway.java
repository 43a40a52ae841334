package io.rollcall.etcd;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.internal.http.EndpointClient;
import io.rollcall.registry.internal.http.LoginToken;
import io.rollcall.registry.internal.json.Json;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.support.Login;
import io.rollcall.registry.support.RegistryFailures;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The HTTP client of one member's JSON gateway. It bounds responses, logs in where that is needed, and turns every
 * failure into a {@link RegistryException}.
 */
final class Gateway extends EndpointClient {
    private static final MediaType JSON = MediaType.get("application/json");
    /** A member without a leader refuses a watch with it, instead of staying silent. */
    private static final String REQUIRE_LEADER = "Grpc-Metadata-hasleader";

    /** etcd forgets a token after some minutes without a request, and then refuses it. */
    private static final Duration TOKEN_TTL = Duration.ofDays(365);

    /** If etcd has forgotten all tokens, logins are spread over a heartbeat's period, and at most over this. */
    private static final Duration SPREAD = Duration.ofSeconds(5);

    private static final RegistryFailures.Advice ADVICE = new RegistryFailures.Advice(
            "Check that etcd runs, has a leader and can be reached from here.",
            "Check the registry's URL: it is not the client port of etcd 3.4 or newer.",
            "Check the user and the rights of its roles (readwrite on the prefix).");

    private final EtcdUrl url;
    private final LoginToken token;
    private final OkHttpClient streamClient;

    /** @param silence a stream times out after this long without data, and after twice as long in any case */
    Gateway(EtcdUrl url, BackendContext context, Duration silence) {
        super(url.toString(), ADVICE, context, url.call(""));
        this.url = url;
        Duration heartbeat = url.ttl().dividedBy(3);
        this.token = new LoginToken(
                context, failures, "", Duration.ZERO, heartbeat.compareTo(SPREAD) < 0 ? heartbeat : SPREAD);
        this.streamClient = client.newBuilder()
                .callTimeout(silence.multipliedBy(2))
                .readTimeout(silence)
                .build();
    }

    /**
     * Calls the gateway.
     *
     * @param operation for messages, such as {@code registering order-service/o-1}
     * @param path such as {@code kv/range}
     */
    JsonNode call(String operation, String path, ObjectNode body) {
        Request request = request(path, Json.write(body));
        try (Response response = execute(client, operation, request, call -> {})) {
            return Json.envelope(Untrusted.bytes(response.body().byteStream(), Untrusted.MAX_BODY));
        } catch (IOException e) {
            throw broken(operation, e);
        }
    }

    /**
     * Opens a stream of JSON objects, one a line. {@code opened} receives the call, which ends it, before it begins.
     */
    Response stream(String operation, String path, byte[] body, Consumer<Call> opened) throws IOException {
        Request request =
                request(path, body).newBuilder().header(REQUIRE_LEADER, "true").build();
        return execute(streamClient, operation, request, opened);
    }

    private Request request(String path, byte[] body) {
        return new Request.Builder()
                .url(url.call(path))
                .post(RequestBody.create(body, JSON))
                .build();
    }

    /** The successful response; a request whose token was refused is repeated once, with another. */
    private Response execute(OkHttpClient by, String operation, Request request, Consumer<Call> opened)
            throws IOException {
        for (boolean first = true; ; first = false) {
            token.await(this::logIn);
            Request authorized = token.addTo(request);
            Call call = newCall(by, operation, authorized);
            opened.accept(call);
            Response response = call.execute();
            if (response.isSuccessful()) {
                return response;
            }
            GatewayError error = GatewayError.of(response);
            if (!first || !error.isOfToken() || !token.isRenewedAfter(authorized)) {
                throw refused(operation, error);
            }
        }
    }

    private void logIn(Login login) {
        ObjectNode body = Json.newObject().put("name", login.user()).put("password", login.password());
        try (Response response =
                newLogin(request("auth/authenticate", Json.write(body))).execute()) {
            if (!response.isSuccessful()) {
                GatewayError error = GatewayError.of(response);
                if (!error.isAuthenticationDisabled()) {
                    throw refused("login", error.ofLogin());
                }
                token.notRequired();
                return;
            }
            byte[] json = Untrusted.bytes(response.body().byteStream(), Untrusted.MAX_BODY);
            token.issued(Json.object(json).path("token").stringValue(""), TOKEN_TTL);
        } catch (IOException e) {
            throw broken("login", e);
        }
    }

    RegistryException refused(String operation, GatewayError error) {
        return failures.failed(error.kind(), operation, error.reason());
    }

    /** etcd ended a watch: it has forgotten the events, has no leader, or no longer allows it. */
    RegistryException canceled(String operation, String reason) {
        return failures.failed(
                reason.contains("PermissionDenied") ? Kind.UNAUTHORIZED : Kind.UNAVAILABLE,
                operation,
                "canceled" + (reason.isEmpty() ? "" : ", " + reason));
    }
}
