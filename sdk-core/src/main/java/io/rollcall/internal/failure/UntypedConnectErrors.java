package io.rollcall.internal.failure;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Recognizes connect errors such as "Network is unreachable" by the native method that threw them. Nothing else
 * identifies them, because a read reports the same type and message after the request was sent. If a JDK renames the
 * methods, such a request counts as possibly processed, and {@code CallContractTest} fails.
 */
final class UntypedConnectErrors {
    private UntypedConnectErrors() {}

    static boolean matches(Throwable e) {
        if (!(e instanceof SocketException) || e instanceof ConnectException || e instanceof NoRouteToHostException) {
            return false;
        }
        StackTraceElement[] frames = e.getStackTrace();
        return frames.length > 0
                && frames[0].getClassName().equals("sun.nio.ch.Net")
                && List.of("connect0", "pollConnect").contains(frames[0].getMethodName())
                && !isAfterSending(e);
    }

    /** {@code HttpURLConnection} connects again after a redirect, and after a request that got no response. */
    static boolean isAfterSending(Throwable connectError) {
        return Stream.of(connectError.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("sun.net.www."))
                .anyMatch(frame -> List.of("followRedirect", "parseHTTP").contains(frame.getMethodName()));
    }
}
