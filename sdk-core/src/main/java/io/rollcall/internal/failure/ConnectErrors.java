package io.rollcall.internal.failure;

import io.rollcall.model.ServiceInstance;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Inspects exceptions to determine whether a connection could not be established, and why. */
public final class ConnectErrors {
    /** The maximum number of causes to inspect, in case the cause chain has a cycle. */
    private static final int MAX_DEPTH = 16;

    /** Matches a port after a host name, an IPv4 address or a closing bracket. */
    private static final Pattern PORT = Pattern.compile("[\\w\\]>]:([0-9]{1,5})(?![\\w:\\]])");

    private static final Pattern WORD_BOUNDARY = Pattern.compile("[^\\w.-]+");

    /** The server that the client failed to connect to, as far as the exception reveals it. */
    public enum Target {
        INSTANCE,
        OTHER,
        UNKNOWN
    }

    private ConnectErrors() {}

    /**
     * Returns whether {@code failure} refers to {@code instance} or to another address, such as a redirect target.
     * Clients include the address only in the exception message. The JDK's and Jetty's clients omit the address. If the
     * client has already sent the request on an earlier connection, the result is {@code OTHER}, as for a redirect.
     */
    public static Target findTarget(Throwable failure, ServiceInstance instance) {
        if (causes(failure).anyMatch(e -> isConnectError(e) && UntypedConnectErrors.isAfterSending(e))) {
            return Target.OTHER;
        }
        Throwable connectError = causes(failure)
                .filter(ConnectErrors::isConnectError)
                .findFirst()
                .orElse(null);
        if (connectError == null || connectError.getMessage() == null) {
            return isTlsFailure(failure) && !instance.secure() ? Target.OTHER : Target.UNKNOWN;
        }
        String message = lowerCaseMessage(connectError);
        // If the instance has an IPv6 address, compare only the port. The message may write the same address in a
        // different notation.
        boolean sameHost = instance.host().contains(":")
                || WORD_BOUNDARY.splitAsStream(message).anyMatch(instance.host()::equalsIgnoreCase);
        if (connectError instanceof UnknownHostException) {
            return sameHost && !instance.host().contains(":") ? Target.INSTANCE : Target.OTHER;
        }
        List<String> ports =
                PORT.matcher(message).results().map(port -> port.group(1)).toList();
        if (ports.isEmpty()) {
            return Target.UNKNOWN;
        }
        return sameHost && ports.contains(Integer.toString(instance.port())) ? Target.INSTANCE : Target.OTHER;
    }

    /**
     * Returns whether {@code failure} belongs to a connection to another address than that of {@code instance}, or to a
     * connection that the client opened after it had sent the request.
     */
    public static boolean isFromOtherConnection(Throwable failure, ServiceInstance instance) {
        return findTarget(failure, instance) == Target.OTHER;
    }

    public static boolean isTlsFailure(Throwable failure) {
        return causes(failure).anyMatch(SSLException.class::isInstance);
    }

    /** Returns whether the connection attempt timed out. */
    public static boolean isTimedOut(Throwable failure) {
        return causes(failure)
                .anyMatch(e -> e instanceof SocketTimeoutException
                        || e instanceof HttpConnectTimeoutException
                        || (e instanceof ConnectException && isTimeout(e)));
    }

    /** Returns {@code failure} followed by its causes. */
    public static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH);
    }

    /**
     * Returns whether every address that was tried refused the connection. The JDK has no exception type for a refusal,
     * so every {@link ConnectException} counts unless its message says "timed out". A timeout of the operating system
     * whose message is translated therefore counts as a refusal, too.
     */
    public static boolean isRefusal(Throwable failure) {
        return causes(failure)
                .filter(ConnectException.class::isInstance)
                .findFirst()
                .filter(ConnectErrors::isRefused)
                .isPresent();
    }

    /**
     * Returns whether {@code failure} means that no connection was established. Examples are a refused connection, a
     * connect timeout, a missing route and an unknown host.
     */
    public static boolean isCausedByConnectError(Throwable failure) {
        return causes(failure).anyMatch(ConnectErrors::isConnectError);
    }

    /**
     * Returns whether {@code failure} and all its suppressed exceptions are failures to connect. If so, the request was
     * certainly not sent.
     */
    public static boolean hasOnlyConnectErrors(Throwable failure) {
        return isCausedByConnectError(failure)
                && causes(failure)
                        .flatMap(cause -> Arrays.stream(cause.getSuppressed()))
                        .allMatch(ConnectErrors::hasOnlyConnectErrors);
    }

    private static boolean isRefused(Throwable e) {
        return e instanceof ConnectException
                && !isTimeout(e)
                && Arrays.stream(e.getSuppressed()).allMatch(ConnectErrors::isRefused);
    }

    /**
     * Returns whether the connect timeout of the operating system or of Netty expired. The JDK has no exception type
     * for these timeouts, so this method checks the exception message.
     */
    private static boolean isTimeout(Throwable e) {
        return lowerCaseMessage(e.getCause() instanceof ConnectException cause ? cause : e)
                .contains("timed out");
    }

    static boolean isConnectError(Throwable e) {
        return e instanceof ConnectException
                || e instanceof NoRouteToHostException
                || e instanceof UnknownHostException
                || e instanceof UnresolvedAddressException
                || e instanceof HttpConnectTimeoutException
                || UntypedConnectErrors.matches(e)
                || (e instanceof SocketTimeoutException && isConnectTimeout(lowerCaseMessage(e)));
    }

    /** Recognizes the messages of the JDK's sockets and of Jetty's client. */
    private static boolean isConnectTimeout(String message) {
        return message.contains("connect timed out") || message.equals("connect timeout");
    }

    /** Returns whether the operating system had no route or no local address for a new connection. */
    public static boolean isUnroutable(Throwable failure) {
        return causes(failure).anyMatch(UntypedConnectErrors::matches);
    }

    /** Returns whether this host had no local port or address for a connection. */
    public static boolean lacksLocalPort(Throwable failure) {
        return causes(failure).anyMatch(BindException.class::isInstance);
    }

    private static String lowerCaseMessage(Throwable e) {
        return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    }
}
