package io.rollcall.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.rollcall.server.LoadShedder;
import io.rollcall.server.Priority;

/**
 * Meters of a {@link LoadShedder}: its limit, the requests in progress, and those refused. The Spring starter adds it
 * by itself. docs/guides/observability.md lists the names. Immutable.
 *
 * <pre>{@code
 * new LoadShedderMetrics(shedder).bindTo(meterRegistry);
 * }</pre>
 *
 * @since 0.1
 */
public final class LoadShedderMetrics implements MeterBinder {
    private final LoadShedder shedder;

    /** Meters of {@code shedder}, once they are bound to a registry. */
    public LoadShedderMetrics(LoadShedder shedder) {
        this.shedder = shedder;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("rollcall.server.limit", shedder, LoadShedder::limit)
                .description("Requests that the server works on at once at most")
                .register(registry);
        Gauge.builder("rollcall.server.in.progress", shedder, LoadShedder::inProgress)
                .description("Requests that the server works on now")
                .register(registry);
        for (Priority priority : Priority.values()) {
            FunctionCounter.builder("rollcall.server.refused", shedder, own -> own.refused(priority))
                    .description("Requests refused because the server was full")
                    .tag("priority", RollcallMetrics.lower(priority))
                    .register(registry);
        }
    }
}
