package io.rollcall.ai;

import io.rollcall.Rollcall;
import io.rollcall.internal.call.CallTimer;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import okhttp3.Interceptor;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;

/**
 * Withholds a streaming response from the caller until the first byte of the body arrives. Servers such as vLLM send
 * the headers before they start computing. If such a server dies before the first byte, the request can still be
 * retried on another instance.
 *
 * <p>llama.cpp often stops without closing its streams. This interceptor therefore cancels an idle stream if its server
 * has left the registry. While the server is registered, an idle stream stays open, because a model can take a long
 * time to respond.
 *
 * @param checkInterval how often to check whether the server of an idle stream is still registered
 */
record StreamInterceptor(Rollcall rollcall, Duration checkInterval) implements Interceptor {

    @Override
    public Response intercept(Chain chain) throws IOException {
        Response response = chain.proceed(chain.request());
        if (!String.valueOf(response.header("Content-Type")).startsWith("text/event-stream")) {
            return response;
        }
        ResponseBody body = response.body();
        ForwardingSource stream = new ForwardingSource(body.source()) {
            @Override
            public long read(Buffer sink, long byteCount) throws IOException {
                CompletableFuture<Boolean> pendingRead = new CompletableFuture<>();
                scheduleIdleCheck(pendingRead, chain);
                try {
                    return super.read(sink, byteCount);
                } finally {
                    pendingRead.complete(true);
                }
            }
        };
        ResponseBody watchedBody = ResponseBody.create(Okio.buffer(stream), body.contentType(), body.contentLength());
        try {
            watchedBody.source().request(1);
            return response.newBuilder().body(watchedBody).build();
        } catch (IOException e) {
            response.close();
            // OkHttp reports a truncated body as a ProtocolException, which is never retried. Wrap the exception to
            // allow a retry.
            throw e instanceof ProtocolException
                    ? new IOException("The stream was closed before its first byte.", e)
                    : e;
        }
    }

    private void scheduleIdleCheck(CompletableFuture<Boolean> pendingRead, Chain chain) {
        CallTimer.scheduleTimeout(pendingRead, checkInterval, () -> {
            cancelIfDeregistered(chain);
            scheduleIdleCheck(pendingRead, chain);
        });
    }

    private void cancelIfDeregistered(Chain chain) {
        ServiceInstance server = chain.request().tag(ServiceInstance.class);
        if (server != null) {
            rollcall.service(server.service()).ready().thenAccept(snapshot -> {
                if (snapshot.instances().stream()
                        .noneMatch(instance -> instance.id().equals(server.id()))) {
                    chain.call().cancel();
                }
            });
        }
    }
}
