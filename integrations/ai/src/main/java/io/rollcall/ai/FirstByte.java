package io.rollcall.ai;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import okhttp3.Interceptor;
import okhttp3.Response;
import okhttp3.ResponseBody;
import okio.Buffer;
import okio.ForwardingSource;
import okio.Okio;

/**
 * Lets a stream begin with its first byte, not with its headers, which servers such as vLLM send before they compute:
 * if the server dies in between, the question goes elsewhere.
 *
 * <p>A stream is cancelled if its server has left the registry and says nothing: llama.cpp's often leaves its streams
 * open when it stops. Other servers may be silent for longer, because models think.
 *
 * @param silence after which it is looked whether the server has left, again and again
 */
record FirstByte(Rollcall rollcall, Duration silence) implements Interceptor {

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
                CompletableFuture<Boolean> heard = new CompletableFuture<>();
                watch(heard, chain);
                try {
                    return super.read(sink, byteCount);
                } finally {
                    heard.complete(true);
                }
            }
        };
        ResponseBody watched = ResponseBody.create(Okio.buffer(stream), body.contentType(), body.contentLength());
        try {
            watched.source().request(1);
            return response.newBuilder().body(watched).build();
        } catch (IOException e) {
            response.close();
            // How OkHttp calls a body that breaks off.
            throw e instanceof ProtocolException
                    ? new IOException("The stream broke off before its first byte.", e)
                    : e;
        }
    }

    private void watch(CompletableFuture<Boolean> heard, Chain attempt) {
        heard.copy()
                .completeOnTimeout(false, silence.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(isHeard -> {
                    if (!isHeard) {
                        endIfLeft(attempt);
                        watch(heard, attempt);
                    }
                });
    }

    private void endIfLeft(Chain attempt) {
        ServiceInstance server = attempt.request().tag(ServiceInstance.class);
        if (server != null) {
            rollcall.service(server.service()).ready().thenAccept(known -> {
                if (known.instances().stream().noneMatch(up -> up.id().equals(server.id()))) {
                    attempt.call().cancel();
                }
            });
        }
    }
}
