package com.example;

import io.quarkus.rest.client.reactive.Url;
import io.rollcall.call.CallRequest;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.IOException;
import org.eclipse.microprofile.rest.client.annotation.RegisterClientHeaders;
import org.eclipse.microprofile.rest.client.inject.RegisterRestClient;
import org.eclipse.microprofile.rest.client.inject.RestClient;

@Path("/orders")
public class Orders {
    public record User(String name) {}

    // Quarkus requires a base URI, which the @Url of each call replaces.
    @RegisterRestClient(baseUri = "http://localhost")
    @RegisterClientHeaders
    @Path("/users/{id}")
    public interface Users {
        @GET User find(@Url String url, int id);
        @GET Uni<User> findLater(@Url String url, int id);
    }

    @Inject Calls calls;
    @RestClient Users users;

    @GET
    public String get() throws IOException {
        CallRequest request = CallRequest.http("GET", "/users/42");
        return calls.call("user-service", request, url -> users.find(url, 42)).name();
    }

    @GET @Path("/reactive")
    public Uni<String> getLater() {
        CallRequest request = CallRequest.http("GET", "/users/42");
        return calls.uni("user-service", request, url -> users.findLater(url, 42))
                .map(User::name);
    }
}
