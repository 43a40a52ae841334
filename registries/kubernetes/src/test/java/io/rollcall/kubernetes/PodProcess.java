package io.rollcall.kubernetes;

import static io.rollcall.testing.HttpInstance.sendResponse;

import com.sun.net.httpserver.HttpServer;
import io.rollcall.Rollcall;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.Request;
import okhttp3.Response;

/** The server that runs in the {@link Pods} of a real cluster. It responds with the name of its pod. */
final class PodProcess {
    private PodProcess() {}

    public static void main(String[] args) throws IOException {
        AtomicInteger status = new AtomicInteger(200);
        HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", exchange -> sendResponse(exchange, status.get(), System.getenv("HOSTNAME")));
        server.createContext("/ready", exchange -> sendResponse(exchange, 200, ""));
        server.createContext("/answer/", exchange -> {
            status.set(Integer.parseInt(exchange.getRequestURI().getPath().substring("/answer/".length())));
            sendResponse(exchange, 200, "");
        });
        server.createContext("/first-call", exchange -> sendResponse(exchange, 200, callOrders()));
        server.start();
    }

    /** Calls another service with the pod's service account, and returns the responder's name or the failure. */
    private static String callOrders() {
        Request request = new Request.Builder().url("http://orders/").build();
        try (Rollcall rollcall = Rollcall.connect("kubernetes:");
                Response response = rollcall.httpClient().newCall(request).execute()) {
            return response.body().string();
        } catch (IOException | RuntimeException e) {
            return e.toString();
        }
    }
}
