package io.rollcall.spring.internal.propagation;

import io.micrometer.context.ThreadLocalAccessor;
import io.rollcall.call.Deadline;
import org.jspecify.annotations.Nullable;

/**
 * Lets Micrometer Context Propagation transfer the deadline between threads and reactive contexts. This class is
 * stateless and is loaded by {@link java.util.ServiceLoader}.
 */
public final class DeadlineAccessor implements ThreadLocalAccessor<Deadline> {

    @Override
    public Object key() {
        return ReactiveCaller.DEADLINE;
    }

    @Override
    public @Nullable Deadline getValue() {
        Deadline current = Deadline.current();
        return current == Deadline.none() ? null : current;
    }

    @Override
    public void setValue(Deadline deadline) {
        deadline.open(); // Micrometer restores the previous deadline.
    }

    @Override
    public void setValue() {
        setValue(Deadline.none());
    }
}
