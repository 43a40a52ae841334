package io.rollcall.benchmarks.soak;

import io.rollcall.registry.internal.view.RecentlyUsed;
import java.util.Collections;
import java.util.Set;

/** Detects orders that are processed twice. An order is a POST request with a unique id. This class is thread-safe. */
final class Orders {
    /** The request header that contains the order id. */
    static final String HEADER = "X-Order";

    private final Violations violations;
    /** Only recent orders are kept, because any duplicate would arrive within seconds. */
    private final Set<String> processedOrders =
            Collections.synchronizedSet(Collections.newSetFromMap(new RecentlyUsed<>()));

    Orders(Violations violations) {
        this.violations = violations;
    }

    /** Records that an instance has read the complete order. */
    void process(String order) {
        if (!processedOrders.add(order)) {
            violations.add("the order " + order + " was processed twice");
        }
    }

    boolean isProcessed(String order) {
        return processedOrders.contains(order);
    }
}
