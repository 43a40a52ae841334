package io.rollcall.spring.cloud.loadbalancer.clients;

import static io.rollcall.testing.process.TestTimeouts.AWAIT_TIMEOUT;

import feign.Response;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.WebClient;

/** A client that can also leave a response unclosed, as a careless application does. */
record OpeningClient(Opener opener, TestedClient client) implements TestedClient {
    interface Opener {
        UnclosedResponse post(URI url, String body) throws Exception;
    }

    interface UnclosedResponse {
        byte[] read(int maxLength) throws Exception;
    }

    @Override
    public Reply send(String method, String service, String path, Map<String, String> headers, @Nullable String body)
            throws Exception {
        return client.send(method, service, path, headers, body);
    }

    static TestedClient of(OkHttpClient client) {
        Opener opener = (url, body) -> {
            Request request = new Request.Builder()
                    .url(url.toString())
                    .post(RequestBody.create(body, null))
                    .build();
            return client.newCall(request).execute().body().byteStream()::readNBytes;
        };
        return new OpeningClient(opener, ClientsApplication.client(client));
    }

    static TestedClient of(HttpClient client) {
        Opener opener = (url, body) -> {
            HttpRequest request = HttpRequest.newBuilder(url)
                    .POST(BodyPublishers.ofString(body))
                    .build();
            return client.send(request, BodyHandlers.ofInputStream()).body()::readNBytes;
        };
        return new OpeningClient(opener, ClientsApplication.client(client));
    }

    static TestedClient of(RestClient client) {
        Opener opener =
                (url, body) -> client.post().uri(url).body(body).exchange((request, response) -> wrap(response), false);
        return new OpeningClient(opener, ClientsApplication.client(client));
    }

    @SuppressWarnings("removal")
    static TestedClient of(RestTemplate client) {
        Opener opener = (url, body) -> {
            ClientHttpRequest request = client.getRequestFactory().createRequest(url, HttpMethod.POST);
            request.getBody().write(body.getBytes(StandardCharsets.UTF_8));
            return wrap(request.execute());
        };
        return new OpeningClient(opener, ClientsApplication.restTemplate(client));
    }

    /** Takes the response away in a filter, because WebClient releases each response that reaches it. */
    static TestedClient of(WebClient client) {
        Opener opener = (url, body) -> {
            AtomicReference<ClientResponse> takenResponse = new AtomicReference<>();
            ExchangeFilterFunction filter = (request, next) -> next.exchange(request)
                    .doOnNext(takenResponse::set)
                    .map(response -> ClientResponse.create(HttpStatus.OK).build());
            client.mutate()
                    .filters(filters -> filters.add(0, filter))
                    .build()
                    .post()
                    .uri(url)
                    .bodyValue(body)
                    .retrieve()
                    .toBodilessEntity()
                    .block(AWAIT_TIMEOUT);
            ClientResponse response = takenResponse.getAndSet(null);
            return maxLength -> response.bodyToMono(byte[].class).block(AWAIT_TIMEOUT);
        };
        return new OpeningClient(opener, ClientsApplication.client(client));
    }

    static TestedClient of(ClientsApplication.FeignUsers users) {
        Opener opener = (url, body) -> {
            Response response = users.post(url, Map.of(), body);
            return maxLength -> response.body().asInputStream().readNBytes(maxLength);
        };
        return new OpeningClient(opener, ClientsApplication.feign(users));
    }

    private static UnclosedResponse wrap(ClientHttpResponse response) {
        return maxLength -> response.getBody().readNBytes(maxLength);
    }
}
