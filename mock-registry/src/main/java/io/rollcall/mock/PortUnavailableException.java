package io.rollcall.mock;

/**
 * Thrown when the registry cannot listen on the requested address.
 *
 * @since 0.1
 */
public final class PortUnavailableException extends RuntimeException {
    private final String host;
    private final int port;

    PortUnavailableException(String host, int port, Throwable cause) {
        super(
                "port: " + port + " on " + host + " cannot be used: " + cause
                        + " (expected: a free port on a local address). Stop the program that uses this port, or"
                        + " choose another port. Port 0 selects a free port.",
                cause);
        this.host = host;
        this.port = port;
    }

    /** Returns the requested host. */
    public String host() {
        return host;
    }

    /** Returns the requested port. */
    public int port() {
        return port;
    }
}
