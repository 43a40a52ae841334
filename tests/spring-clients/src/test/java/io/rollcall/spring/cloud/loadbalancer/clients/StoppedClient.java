package io.rollcall.spring.cloud.loadbalancer.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rollcall.Rollcall;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.springframework.http.client.SimpleClientHttpRequestFactory;

/**
 * A client of {@link StoppedCallsTest}. Its methods state the exceptions in the table of docs/guides/timeouts.md.
 *
 * @param app the kind of client whose application makes the calls
 */
record StoppedClient(String name, boolean stopsAtTimeout, ClientKind app, Function<BalancedApps, TestedClient> client) {
    /** Returns the clients of the call contract, and those that differ from them only in their threads. */
    static List<StoppedClient> all() {
        List<StoppedClient> clients = new ArrayList<>();
        for (ContractClient client : ContractClient.ALL) {
            // The test's own code would stop the first, and failed calls would open the second's shared breaker.
            if (!client.name().matches("`service.call.*|.* with CircuitBreaker")) {
                boolean stops = client.timeout() != ContractClient.Timeout.WAITS_FOR_RESPONSE;
                clients.add(new StoppedClient(client.name(), stops, client.app(), client.client()));
            }
        }
        clients.add(of("enqueue", apps -> enqueue(apps.rollcall(ClientKind.FEIGN))));
        clients.add(of("sendAsync", apps -> sendAsync(apps.rollcall(ClientKind.FEIGN))));
        clients.add(of(
                "RestTemplate over HttpURLConnection",
                apps -> OpeningClient.of(apps.restTemplate(new SimpleClientHttpRequestFactory()))));
        return clients;
    }

    private static StoppedClient of(String name, Function<BalancedApps, TestedClient> client) {
        return new StoppedClient(name, true, ClientKind.FEIGN, client);
    }

    /** A platform thread that waits in a plain socket does not notice an interrupt. */
    boolean stopsAtInterrupt(CallerThread thread) {
        return thread.isVirtual() || !name.matches("Feign|.*Rest.* over (Apache|HttpURLConnection)");
    }

    /** Spring's connector for Apache HttpClient does not pass a cancellation on. */
    boolean closesConnectionAtTimeout() {
        return !name.equals("WebClient over Apache");
    }

    /** Jetty keeps an abandoned request, and a servlet cannot see that its visitor has left. */
    boolean closesConnectionAtInterrupt() {
        return closesConnectionAtTimeout() && !name.matches(".*RestClient over Jetty|Gateway \\(MVC\\)");
    }

    private static TestedClient enqueue(Rollcall rollcall) {
        return (method, service, path, _, body) -> {
            CompletableFuture<Reply> reply = new CompletableFuture<>();
            Call call = rollcall.httpClient()
                    .newCall(new Request.Builder()
                            .url("http://" + service + path)
                            .method(method, RequestBody.create(body.getBytes(UTF_8)))
                            .build());
            call.enqueue(new Callback() {
                @Override
                public void onResponse(Call sameCall, Response response) throws IOException {
                    reply.complete(new Reply(response.code(), response.body().string()));
                }

                @Override
                public void onFailure(Call sameCall, IOException e) {
                    reply.completeExceptionally(e);
                }
            });
            return await(reply, call::cancel);
        };
    }

    private static TestedClient sendAsync(Rollcall rollcall) {
        return (method, service, path, _, body) -> {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + service + path))
                    .method(method, BodyPublishers.ofString(body))
                    .build();
            CompletableFuture<Reply> reply = rollcall.javaHttpClient()
                    .sendAsync(request, BodyHandlers.ofString())
                    .thenApply(response -> new Reply(response.statusCode(), response.body()));
            return await(reply, () -> reply.cancel(true));
        };
    }

    private static Reply await(CompletableFuture<Reply> reply, Runnable cancellation)
            throws ExecutionException, InterruptedException {
        try {
            return reply.get();
        } catch (InterruptedException e) {
            cancellation.run();
            throw e;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
