package io.rollcall.internal.okhttp;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import org.jspecify.annotations.Nullable;

/** The server side and the client side of a test WebSocket. */
final class WebSockets {

    private WebSockets() {}

    /** Returns a server that echoes each message. */
    static MockWebServer echoServer() {
        MockWebServer server = new MockWebServer();
        server.enqueue(upgrade());
        return server;
    }

    static MockResponse upgrade() {
        return new MockResponse.Builder()
                .webSocketUpgrade(new WebSocketListener() {
                    @Override
                    public void onMessage(WebSocket socket, String text) {
                        socket.send(text);
                    }

                    @Override
                    public void onClosing(WebSocket socket, int code, String reason) {
                        socket.close(code, reason);
                    }
                })
                .build();
    }

    /** Records what the client receives. */
    static final class EventRecorder extends WebSocketListener {
        final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void onOpen(WebSocket socket, Response response) {
            events.add("open");
        }

        @Override
        public void onMessage(WebSocket socket, String text) {
            events.add(text);
        }

        @Override
        public void onFailure(WebSocket socket, Throwable failure, @Nullable Response response) {
            events.add("failed " + (response == null ? failure.getMessage() : response.code()));
        }
    }
}
