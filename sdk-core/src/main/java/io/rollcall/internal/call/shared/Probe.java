package io.rollcall.internal.call.shared;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import okhttp3.Dns;

/**
 * A blocking test of whether an instance accepts connections on any of its addresses. The probe uses the same
 * connection settings as the client that calls the instance. Immutable.
 *
 * @param networks the networks that instance addresses must belong to
 * @param dns resolves the instance's host
 * @param sockets creates unconnected sockets
 * @param timeoutMillis the connect timeout, or 0 for no timeout
 */
public record Probe(
        ServiceInstance instance, AllowedNetworks networks, Dns dns, Supplier<Socket> sockets, int timeoutMillis)
        implements BooleanSupplier {
    private static final int DEFAULT_TIMEOUT_MILLIS = 2_000;

    /** Creates a probe with default settings, for a client whose connection settings are unknown. */
    public static Probe of(ServiceInstance instance, AllowedNetworks networks) {
        return new Probe(instance, networks, Dns.SYSTEM, Socket::new, DEFAULT_TIMEOUT_MILLIS);
    }

    /** Returns a probe with the same settings for another instance. */
    public Probe withInstance(ServiceInstance newInstance) {
        return new Probe(newInstance, networks, dns, sockets, timeoutMillis);
    }

    @Override
    public boolean getAsBoolean() {
        try {
            return networks.lookup(instance.host(), dns).stream().anyMatch(this::connectsTo);
        } catch (IOException e) {
            return false;
        }
    }

    private boolean connectsTo(InetAddress address) {
        try (Socket socket = sockets.get()) {
            socket.connect(new InetSocketAddress(address, instance.port()), timeoutMillis);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
