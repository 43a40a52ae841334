package io.rollcall.spring.cloud.gateway.mvc;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.springframework.web.util.DisconnectedClientHelper;

/**
 * The body of an instance's response. Spring takes a read failure such as "Connection reset by peer" for a client that
 * has disconnected, and then completes the truncated response. This stream therefore hides such a cause from Spring.
 * This class is not thread-safe.
 */
final class ProxiedBody extends FilterInputStream {
    private final Consumer<IOException> onFailure;

    ProxiedBody(InputStream body, Consumer<IOException> onFailure) {
        super(body);
        this.onFailure = onFailure;
    }

    @Override
    public int read() throws IOException {
        try {
            return in.read();
        } catch (IOException | RuntimeException e) {
            throw reportFailure(e);
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return in.read(bytes, offset, length);
        } catch (IOException | RuntimeException e) {
            throw reportFailure(e);
        }
    }

    private IOException reportFailure(Exception e) {
        IOException failure = new IOException("The response of the instance broke off.");
        if (DisconnectedClientHelper.isClientDisconnectedException(e)) {
            failure.addSuppressed(e);
        } else {
            failure.initCause(e);
        }
        onFailure.accept(failure);
        return failure;
    }
}
