package io.rollcall.internal.call;

import io.rollcall.model.ServiceInstance;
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

/** Tells from an exception whether no connection was made, and whether it was refused. */
public final class UnmadeConnection {
    /** The maximum depth of causes, in case they form a circle. */
    private static final int MAX_DEPTH = 16;

    /** A port after a host name, an IPv4 address or a bracket. */
    private static final Pattern PORT = Pattern.compile("[\\w\\]>]:([0-9]{1,5})(?![\\w:\\]])");

    private static final Pattern WORD_BOUNDARY = Pattern.compile("[^\\w.-]+");

    /** Whose address a failed connection was for, according to the exception. */
    enum Target {
        INSTANCE,
        OTHER,
        UNKNOWN
    }

    private UnmadeConnection() {}

    /**
     * Returns whether {@code failure} is about {@code instance}, or about another address such as the target of a
     * redirect. Clients state the address only in the message, and the JDK's and Jetty's clients state none.
     */
    static Target target(Throwable failure, ServiceInstance instance) {
        Throwable unmade =
                causes(failure).filter(UnmadeConnection::isUnmade).findFirst().orElse(null);
        if (unmade == null || unmade.getMessage() == null) {
            return isHandshake(failure) && !instance.secure() ? Target.OTHER : Target.UNKNOWN;
        }
        String message = message(unmade);
        // An IPv6 address has many spellings, so only its port is compared.
        boolean sameHost = instance.host().contains(":")
                || WORD_BOUNDARY.splitAsStream(message).anyMatch(instance.host()::equalsIgnoreCase);
        if (unmade instanceof UnknownHostException) {
            return sameHost && !instance.host().contains(":") ? Target.INSTANCE : Target.OTHER;
        }
        List<String> ports =
                PORT.matcher(message).results().map(port -> port.group(1)).toList();
        if (ports.isEmpty()) {
            return Target.UNKNOWN;
        }
        return sameHost && ports.contains(Integer.toString(instance.port())) ? Target.INSTANCE : Target.OTHER;
    }

    /** Returns whether {@code failure} names another address than that of {@code instance}. */
    public static boolean isAboutOther(Throwable failure, ServiceInstance instance) {
        return target(failure, instance) == Target.OTHER;
    }

    static boolean isHandshake(Throwable failure) {
        return causes(failure).anyMatch(SSLException.class::isInstance);
    }

    /** Returns whether connecting took too long. */
    static boolean isTimedOut(Throwable failure) {
        return causes(failure)
                .anyMatch(e -> e instanceof SocketTimeoutException
                        || e instanceof HttpConnectTimeoutException
                        || (e instanceof ConnectException && isTimeout(e)));
    }

    /** {@code failure} and its causes. */
    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH);
    }

    /** Whether an attempt failed because every tried address refused the connection. */
    public static boolean isRefusal(Throwable failure) {
        return causes(failure)
                .filter(ConnectException.class::isInstance)
                .findFirst()
                .filter(UnmadeConnection::isRefused)
                .isPresent();
    }

    /**
     * Whether an attempt failed because no connection was made: it was refused or too slow, or there was no route or no
     * address.
     */
    static boolean isCauseOf(Throwable failure) {
        return causes(failure).anyMatch(UnmadeConnection::isUnmade);
    }

    /** Whether nothing can have been sent: neither the failure nor one that it suppressed had a connection. */
    public static boolean isWholeCauseOf(Throwable failure) {
        return isCauseOf(failure)
                && causes(failure)
                        .flatMap(cause -> Arrays.stream(cause.getSuppressed()))
                        .allMatch(UnmadeConnection::isWholeCauseOf);
    }

    private static boolean isRefused(Throwable e) {
        return e instanceof ConnectException
                && !isTimeout(e)
                && Arrays.stream(e.getSuppressed()).allMatch(UnmadeConnection::isRefused);
    }

    /** The system's own bound, minutes long, was reached, or Netty's: neither has a type for that in the JDK. */
    private static boolean isTimeout(Throwable e) {
        return message(e.getCause() instanceof ConnectException inner ? inner : e)
                .contains("timed out");
    }

    static boolean isUnmade(Throwable e) {
        return e instanceof ConnectException
                || e instanceof NoRouteToHostException
                || e instanceof UnknownHostException
                || e instanceof UnresolvedAddressException
                || e instanceof HttpConnectTimeoutException
                || (e instanceof SocketTimeoutException && message(e).contains("connect timed out"));
    }

    private static String message(Throwable e) {
        return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    }
}
