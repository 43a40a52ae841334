package io.rollcall.loadbalancer.internal.text;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The warning about a sticky key or hash key that no request has. */
public final class MissingKeyWarning {
    private static final String PREFIX = ": no request so far had ";

    private MissingKeyWarning() {}

    /** Returns the warning. Only its first word depends on the service. */
    public static String format(String service, String attribute) {
        return service + PREFIX + attribute + ", which sticky-by or hash-key names, so one user's calls go to different"
                + " versions or instances. Other services that lack this key may not be logged. Next: set the header"
                + " on the outgoing calls, or list it in rollcall.propagation.headers. A cookie or the visitor's"
                + " address needs a RequestContext; see docs/guides/routing.md.";
    }

    /**
     * Returns a log for several balancers, which passes this warning once per key, because many services can inherit
     * one key. All other lines pass unchanged. The result is thread-safe if {@code log} is.
     */
    public static Consumer<String> limitToOnePerKey(Consumer<String> log) {
        Set<String> loggedWarnings = ConcurrentHashMap.newKeySet();
        return line -> {
            int index = line.indexOf(PREFIX);
            if (index < 0 || loggedWarnings.add(line.substring(index))) {
                log.accept(line);
            }
        };
    }
}
