package io.rollcall.internal.http;

import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Calls each server by its own address, as without a balancer: Ollama on loopback refuses requests for other names.
 * With TLS the service's name stays, as the certificate belongs to it, and so does a {@code Host} of the caller's own.
 */
public final class ServerAddress implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        return chain.request().isHttps() ? chain.proceed(chain.request()) : proceed(chain, chain.request());
    }

    /** Sends {@code request} with its instance's address as the {@code Host}, unless the caller set that header. */
    static Response proceed(Chain chain, Request request) throws IOException {
        ServiceInstance instance = request.tag(ServiceInstance.class);
        if (instance == null || !isNamedByUrl(request)) {
            return chain.proceed(request);
        }
        String named = request.url().scheme() + "://" + request.header("Host") + "/";
        String own = request.url().scheme() + "://" + instance.authority() + "/";
        Response response = chain.proceed(
                request.newBuilder().header("Host", instance.authority()).build());
        String location = response.header("Location");
        return location == null || !location.startsWith(own)
                ? response
                : redirected(response, named + location.substring(own.length()));
    }

    private static boolean isNamedByUrl(Request request) {
        return String.valueOf(request.header("Host"))
                .replaceFirst(":[0-9]+$", "")
                .equals(request.url().host());
    }

    /** A redirect within a server stays one within the service: otherwise it would lose the caller's credentials. */
    private static Response redirected(Response response, String location) {
        return response.newBuilder()
                .headers(response.headers()
                        .newBuilder()
                        .removeAll("Location")
                        .addUnsafeNonAscii("Location", location)
                        .build())
                .build();
    }
}
