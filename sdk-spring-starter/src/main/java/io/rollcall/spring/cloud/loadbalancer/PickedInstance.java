package io.rollcall.spring.cloud.loadbalancer;

import io.rollcall.DiscoveredService;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.MetadataFormat;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A selected instance, together with the request that it was selected for.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. If several calls use the same object concurrently, only one call
 * is counted as in flight.
 */
final class PickedInstance extends BalancedInstance {
    private final DiscoveredService service;
    private final RequestContext request;
    private final AtomicReference<@Nullable Selection> selection = new AtomicReference<>();

    PickedInstance(DiscoveredService service, ServiceInstance instance, RequestContext request, MetadataFormat format) {
        super(instance, format);
        this.service = service;
        this.request = request;
    }

    /** Records the start of a call to this instance. */
    void startCall() {
        if (selection.get() == null) {
            service.select(request, delegate()).ifPresent(newSelection -> {
                if (!selection.compareAndSet(null, newSelection)) {
                    newSelection.complete(Outcome.CANCELLED);
                }
            });
        }
    }

    /** Records the end of the call. Returns its selection, or null if no call has started. */
    @Nullable
    Selection finishCall() {
        return selection.getAndSet(null);
    }
}
