package io.rollcall.internal.call.shared;

import io.rollcall.internal.address.AllowedNetworks;
import io.rollcall.internal.failure.ConnectErrors;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.EnumSet;
import java.util.Set;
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

    /** What a probe has found. If the addresses of an instance differ, the result that is declared first applies. */
    public enum Result {
        CONNECTED,
        UNREACHABLE,
        REFUSED,
        /** This process has no free port or file descriptor, so the probe says nothing about the instance. */
        NO_SOCKET;

        /** Returns whether this result shows that a client's failure to connect concerned the instance itself. */
        public boolean explains(Throwable clientFailure) {
            return switch (this) {
                case CONNECTED, NO_SOCKET -> false;
                // The ports can run out between a request and its redirect.
                case UNREACHABLE -> !ConnectErrors.lacksLocalPort(clientFailure);
                // A refusal proves that there is a route to the instance.
                case REFUSED ->
                    !ConnectErrors.lacksLocalPort(clientFailure) && !ConnectErrors.isUnroutable(clientFailure);
            };
        }
    }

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
        return testConnection() == Result.CONNECTED;
    }

    public Result testConnection() {
        Set<Result> results = EnumSet.noneOf(Result.class);
        try {
            for (InetAddress address : networks.lookup(instance.host(), dns)) {
                Result result = connectTo(address);
                if (result == Result.CONNECTED) {
                    return result;
                }
                results.add(result);
            }
        } catch (IOException e) {
            return Result.UNREACHABLE;
        }
        return results.stream().findFirst().orElse(Result.UNREACHABLE);
    }

    private Result connectTo(InetAddress address) {
        try (Socket socket = sockets.get()) {
            socket.connect(new InetSocketAddress(address, instance.port()), timeoutMillis);
            return Result.CONNECTED;
        } catch (SocketException e) {
            if (ConnectErrors.lacksLocalPort(e) || !ConnectErrors.isCausedByConnectError(e)) {
                return Result.NO_SOCKET;
            }
            return ConnectErrors.isRefusal(e) ? Result.REFUSED : Result.UNREACHABLE;
        } catch (IOException e) {
            return Result.UNREACHABLE;
        }
    }
}
