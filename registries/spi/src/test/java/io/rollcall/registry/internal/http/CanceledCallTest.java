package io.rollcall.registry.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.registry.BackendContext;
import io.rollcall.registry.support.ReadTimeout;
import io.rollcall.time.TimeSource;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests an HTTP/2 call whose response arrives before the calling thread notices that the call was canceled. */
class CanceledCallTest {
    /** An empty SETTINGS frame, and a HEADERS frame with status 200 that ends OkHttp's first stream. */
    private static final byte[] RESPONSE = HexFormat.of().parseHex("000000040000000000" + "00000101050000000388");

    @AutoClose
    private ServerSocket server;

    @AutoClose
    private Socket serverConnection;

    private volatile boolean responseDue;

    /** Delivers the response while the caller is still sending the request. */
    private final class SlowSocket extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void flush() throws IOException {
                    if (responseDue) {
                        responseDue = false;
                        serverConnection = server.accept();
                        serverConnection.getOutputStream().write(RESPONSE);
                        await().until(() -> getInputStream().available() == 0);
                    }
                }
            };
        }
    }

    @Test
    void releasesConnectionIfCanceledWhileSendingHeaders() throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        HttpUrl url = HttpUrl.get("http://127.0.0.1:" + server.getLocalPort());
        BackendContext context = BackendContext.of(TimeSource.system(), Duration.ofMinutes(1));
        OkHttpClient client = HttpClients.builder(context, url, new ReadTimeout("registry", context))
                .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                .socketFactory(new UnconnectedSockets() {
                    @Override
                    public Socket createSocket() {
                        return new SlowSocket();
                    }
                })
                .eventListener(new EventListener() {
                    @Override
                    public void requestHeadersStart(Call call) {
                        call.cancel();
                        responseDue = true;
                    }
                })
                .build();

        assertThatThrownBy(client.newCall(new Request.Builder().url(url).build())::execute)
                .isInstanceOf(IOException.class);

        client.connectionPool().evictAll();
        assertThat(client.connectionPool().connectionCount()).isZero();
    }
}
