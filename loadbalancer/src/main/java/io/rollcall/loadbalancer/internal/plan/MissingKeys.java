package io.rollcall.loadbalancer.internal.plan;

import io.rollcall.loadbalancer.internal.candidate.PoolTag;
import io.rollcall.model.RequestContext;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Detects each sticky key or hash key that no request to a service has. Such requests succeed, so only a warning can
 * tell the user. This class is thread-safe.
 */
public final class MissingKeys {
    private static final int MIN_KEYLESS_REQUESTS = 100;

    private final Map<String, Usage> usages = new ConcurrentHashMap<>();

    /** Returns the usage of the key in {@code attribute}, which all plans and routes share. */
    Usage usageOf(String attribute) {
        return usages.computeIfAbsent(attribute, Usage::new);
    }

    /**
     * Warns once about each key that enough requests have needed, and that none had.
     *
     * @param warnedKeys the keys that already have a warning, to which this method adds
     */
    public void logNewWarnings(PlanInputs inputs, Set<String> warnedKeys) {
        for (Usage usage : usages.values()) {
            if (usage.keylessRequests.get() >= MIN_KEYLESS_REQUESTS
                    && usage.settled.compareAndSet(false, true)
                    && warnedKeys.add(usage.attribute)) {
                inputs.callbacks().warn(formatWarning(inputs.snapshot().service(), usage.attribute));
            }
        }
    }

    private static String formatWarning(String service, String attribute) {
        return service + ": no request so far had " + attribute + ", which sticky-by or hash-key names, so one user's"
                + " calls go to different versions or instances. Other services that lack this key may not be logged."
                + " Next: set the header on the outgoing calls, or list it in rollcall.propagation.headers. A cookie or"
                + " the visitor's address needs a RequestContext; see docs/guides/routing.md.";
    }

    static final class Usage {
        private final String attribute;
        private final AtomicInteger keylessRequests = new AtomicInteger();
        /** Whether a request had the key, or the warning was logged. Picks then only read this flag. */
        private final AtomicBoolean settled = new AtomicBoolean();

        private Usage(String attribute) {
            this.attribute = attribute;
        }

        /** Records a request that needs the key. This method neither locks nor allocates. */
        void recordRequest(RequestContext request) {
            if (settled.get()) {
                return;
            }
            if (PoolTag.keyOf(attribute, request) != null) {
                settled.set(true);
            } else if (keylessRequests.get() < MIN_KEYLESS_REQUESTS) {
                keylessRequests.incrementAndGet();
            }
        }
    }
}
