package io.rollcall.mock.internal.http;

import io.rollcall.mock.internal.fault.ActiveFault;
import io.undertow.server.AbstractServerConnection;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.ServerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.xnio.IoUtils;
import org.xnio.XnioExecutor;

/** Keeps a request open without a response, until its fault is cleared or its client leaves. */
final class HangingRequest {
    private static final long CHECK_INTERVAL_MILLIS = 200;
    private static final int BUFFER_BYTES = 1_024;

    private HangingRequest() {}

    /** Must run on the exchange's I/O thread. */
    static void start(HttpServerExchange exchange, ActiveFault fault) {
        ServerConnection connection = exchange.getConnection();
        Runnable close = () -> IoUtils.safeClose(connection);
        Runnable check = () -> {
            if (hasClientLeft(connection)) {
                close.run();
            }
        };
        XnioExecutor.Key checks =
                exchange.getIoThread().executeAtInterval(check, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        Runnable release = () -> {
            checks.remove();
            fault.removeHanging(close);
        };
        connection.addCloseListener(_ -> release.run());
        fault.addHanging(close);
        if (!connection.isOpen()) {
            release.run();
        }
    }

    /** Undertow reads nothing during a request, so it would not notice the end of the stream. */
    private static boolean hasClientLeft(ServerConnection connection) {
        try {
            return connection instanceof AbstractServerConnection http
                    && http.getOriginalSourceConduit().read(ByteBuffer.allocate(BUFFER_BYTES)) < 0;
        } catch (IOException _) {
            return true;
        }
    }
}
