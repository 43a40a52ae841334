package com.example;

import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.call.CallRequest;
import jakarta.ws.rs.client.Client;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.Invocation;
import jakarta.ws.rs.core.Response;
import java.net.http.HttpClient;
import java.util.concurrent.Callable;
import okhttp3.ResponseBody;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.glassfish.jersey.apache5.connector.Apache5ConnectorProvider;
import org.glassfish.jersey.apache5.connector.Apache5HttpClientBuilderConfigurator;
import org.glassfish.jersey.client.ClientConfig;
import org.glassfish.jersey.client.ClientProperties;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.DefaultApi;
import retrofit2.Call;
import retrofit2.Retrofit;
import retrofit2.http.GET;

/** Each method sets up one client library, and returns a call that fetches user 42 with that library. */
final class Clients {
    private Clients() {}

    interface RetrofitUsers {
        @GET("users/42")
        Call<ResponseBody> user();
    }

    interface Users {
        @RequestLine("GET /users/42")
        String user();
    }

    static Callable<String> retrofit(Rollcall rollcall) {
        // begin example
        Retrofit retrofit = new Retrofit.Builder()
                .baseUrl("http://user-service/")
                .client(rollcall.httpClient())
                .build();
        // end example
        RetrofitUsers users = retrofit.create(RetrofitUsers.class);
        return () -> users.user().execute().body().string();
    }

    static Callable<String> feign(Rollcall rollcall) {
        // begin example
        Users users = Feign.builder()
                .client(new feign.okhttp.OkHttpClient(rollcall.httpClient()))
                .retryer(Retryer.NEVER_RETRY)
                .target(Users.class, "http://user-service");
        // end example
        return users::user;
    }

    static Callable<String> openApi(Rollcall rollcall) {
        // begin example
        ApiClient client = new ApiClient() {
            @Override
            public HttpClient getHttpClient() {
                return rollcall.javaHttpClient();
            }
        };
        client.updateBaseUri("http://user-service");
        // end example
        DefaultApi users = new DefaultApi(client);
        return () -> users.getUser().toString();
    }

    static Callable<String> apache(Rollcall rollcall) {
        CloseableHttpClient client = HttpClients.custom()
                .disableAutomaticRetries()
                .disableRedirectHandling()
                .build();
        DiscoveredService users = rollcall.service("user-service");

        CallRequest callRequest = CallRequest.http("GET", "/users/42");
        Callable<String> getUser = () -> users.call(callRequest, attempt -> {
            HttpGet request =
                    new HttpGet("http://" + attempt.instance().authority() + "/users/42");
            attempt.headers().forEach(request::setHeader);
            return client.execute(request, response -> {
                attempt.responded(
                        response.getCode(),
                        name -> response.containsHeader(name)
                                ? response.getFirstHeader(name).getValue()
                                : null);
                return EntityUtils.toString(response.getEntity());
            });
        });
        return getUser;
    }

    static Callable<String> jersey(Rollcall rollcall) {
        Apache5HttpClientBuilderConfigurator noRetries =
                HttpClientBuilder::disableAutomaticRetries;
        Client client = ClientBuilder.newClient(new ClientConfig()
                .connectorProvider(new Apache5ConnectorProvider())
                .register(noRetries)
                .property(ClientProperties.FOLLOW_REDIRECTS, false));
        DiscoveredService users = rollcall.service("user-service");

        CallRequest callRequest = CallRequest.http("GET", "/users/42");
        Callable<String> getUser = () -> users.call(callRequest, attempt -> {
            String url = "http://" + attempt.instance().authority() + "/users/42";
            Invocation.Builder request = client.target(url).request();
            attempt.headers().forEach(request::header);
            try (Response response = request.get()) {
                attempt.responded(response.getStatus(), response::getHeaderString);
                return response.readEntity(String.class);
            }
        });
        return getUser;
    }
}
