package io.rollcall.spring.internal.startup;

import io.rollcall.Rollcall;
import java.lang.management.ManagementFactory;
import java.util.List;
import okhttp3.ConnectionSpec;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.Response;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.preinitialize.BackgroundPreinitializer;

/**
 * Loads the SDK and HTTP client classes on Spring Boot's background initialization thread. Class loading accounts for
 * most of the time that Rollcall adds to the startup and to the first call. A temporary Rollcall instance makes one
 * call, to which an interceptor responds, so no connection is opened.
 */
final class RollcallPreinitializer implements BackgroundPreinitializer {

    @Override
    public void preinitialize() throws Exception {
        Rollcall.connect("http://localhost").close();
        try (Rollcall rollcall = Rollcall.connect("static:warm-up=127.0.0.1:1")) {
            rollcall.service("warm-up").choose();
            rollcall.javaHttpClient();
            // Without TLS, OkHttp does not read the trust store, which the application may not have set yet.
            var plainBuilder = new OkHttpClient.Builder().connectionSpecs(List.of(ConnectionSpec.CLEARTEXT));
            OkHttpClient base = plainBuilder.build();
            if (!mayRecordCalls(base)) {
                OkHttpClient.Builder builder = rollcall.httpClient(base).newBuilder();
                builder.addInterceptor(RollcallPreinitializer::respond);
                Request request = new Request.Builder().url("http://warm-up/").build();
                builder.build().newCall(request).execute().close();
            }
        }
    }

    /**
     * Returns whether a tracing agent or the log could record a call. An agent that attaches itself is missing from the
     * JVM's arguments, but OpenTelemetry's agent also adds interceptors to every new client.
     */
    private static boolean mayRecordCalls(OkHttpClient newClient) {
        return !newClient.interceptors().isEmpty()
                || LoggerFactory.getLogger("io.rollcall.attempts").isTraceEnabled()
                || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(argument -> argument.startsWith("-javaagent") || argument.startsWith("-agent"));
    }

    private static Response respond(Interceptor.Chain chain) {
        Response.Builder response = new Response.Builder().request(chain.request());
        return response.protocol(Protocol.HTTP_1_1).code(200).message("OK").build();
    }
}
