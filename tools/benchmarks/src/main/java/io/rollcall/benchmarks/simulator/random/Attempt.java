package io.rollcall.benchmarks.simulator.random;

import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import org.jspecify.annotations.Nullable;

/** One attempt of a {@link Call}. It ends with an HTTP status, or with one of the negative statuses of this class. */
final class Attempt {
    static final int OK = 200;
    static final int CANCELLED = -1;
    static final int TIMED_OUT = -2;
    static final int REFUSED = -3;

    final Call call;
    final FleetServer server;
    /** Is null unless Rollcall's balancer picked the server. */
    final @Nullable Selection selection;

    boolean ended;

    Attempt(Call call, FleetServer server, @Nullable Selection selection) {
        this.call = call;
        this.server = server;
        this.selection = selection;
    }

    Outcome outcome(int status) {
        return switch (status) {
            case CANCELLED -> Outcome.CANCELLED;
            case TIMED_OUT -> Outcome.TIMEOUT;
            case REFUSED -> Outcome.CONNECTION_REFUSED;
            default -> Outcome.ofStatus(status == OK && call.notFound ? 404 : status);
        };
    }
}
