package io.rollcall.internal.call;

import io.rollcall.internal.failure.ConnectErrors;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.function.Predicate;

/** Explains why an https URL went to DNS, although the application watches a service with the name of its host. */
public final class UndeclaredServices {
    private static final int HTTPS_PORT = 443;

    private UndeclaredServices() {}

    /**
     * Returns whether {@code url}, which does not refer to a service, would do so with the scheme http.
     *
     * @param isService tests whether a URL refers to a service
     */
    public static boolean matchesWatchedService(URI url, Predicate<URI> isService) {
        if (!"https".equalsIgnoreCase(url.getScheme()) || url.getHost() == null) {
            return false;
        }
        String port = url.getPort() < 0 || url.getPort() == HTTPS_PORT ? "" : ":" + url.getPort();
        return isService.test(URI.create("http://" + url.getHost() + port));
    }

    public static boolean isDnsFailure(Throwable failure) {
        return ConnectErrors.causes(failure)
                .anyMatch(e -> e instanceof UnknownHostException || e instanceof UnresolvedAddressException);
    }

    /** Returns an exception that says how to declare {@code host} as a service. */
    public static UnknownHostException explainDnsFailure(String host, Throwable cause) {
        UnknownHostException failure = new UnknownHostException(host
                + ": a DNS lookup failed. An https:// host with dots is external unless it is declared as a service."
                + " Next: if you mean the service of that name, call RollcallBuilder.prefetch(\"" + host
                + "\") or, with Spring, add it to rollcall.discovery.prefetch.");
        failure.initCause(cause);
        return failure;
    }
}
