package io.rollcall.spring.internal.propagation;

import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Lets Micrometer Context Propagation transfer the propagated headers between threads and reactive contexts. This class
 * is stateless and is loaded by {@link java.util.ServiceLoader}.
 */
public final class PropagatedHeadersAccessor implements ThreadLocalAccessor<PropagatedHeaders> {

    @Override
    public Object key() {
        return PropagatedHeaders.KEY;
    }

    @Override
    public @Nullable PropagatedHeaders getValue() {
        PropagatedHeaders current = PropagatedHeaders.current();
        return current == PropagatedHeaders.NONE ? null : current;
    }

    @Override
    public void setValue(PropagatedHeaders headers) {
        headers.open(); // Micrometer restores the previous headers.
    }

    @Override
    public void setValue() {
        PropagatedHeaders.removeFromThread();
    }
}
