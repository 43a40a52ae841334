package io.rollcall.internal.tcp;

import java.net.SocketException;

/** Signals that a connection was given up because its host stopped acknowledging data. */
final class VanishedHostException extends SocketException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception. It has no cause, because the socket's own exception would only say "closed". */
    VanishedHostException() {
        super("the host stopped acknowledging data");
    }
}
