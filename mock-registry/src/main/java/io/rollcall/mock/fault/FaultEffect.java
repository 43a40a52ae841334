package io.rollcall.mock.fault;

import io.rollcall.mock.instance.Internal;
import io.rollcall.mock.internal.check.Require;
import io.rollcall.mock.request.Operation;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The effect of a fault on a request. This record is immutable.
 *
 * @param kind the kind of effect
 * @param status the response status, used only for {@link Kind#RESPOND}
 * @param body the response body, used only for {@link Kind#RESPOND}
 * @hidden
 */
@Internal
public record FaultEffect(Kind kind, int status, String body) {

    /** The kinds of effects that a fault can have. */
    public enum Kind {
        /** The registry processes the request normally after the fault's delay. */
        DELAY(EnumSet.allOf(Operation.class)),
        /** The registry sends the configured status and body without processing the request. */
        RESPOND(EnumSet.allOf(Operation.class)),
        /** The registry closes the connection without processing the request. */
        RESET(EnumSet.allOf(Operation.class)),
        /** The registry keeps the connection open, but does not process the request or respond. */
        HANG(EnumSet.allOf(Operation.class)),
        /** The registry processes the request, but closes the connection after half of the response body. */
        TRUNCATE(EnumSet.of(Operation.REGISTER, Operation.INSTANCES, Operation.SERVICES, Operation.LEASES)),
        /** The registry responds with status 200 and malformed JSON without processing the request. */
        GARBAGE(EnumSet.allOf(Operation.class)),
        /** The registry returns an empty instance list at the current revision, to simulate data loss. */
        EMPTY_LIST(EnumSet.of(Operation.INSTANCES)),
        /** The registry returns revision 0, to simulate stale data. */
        STALE_REVISION(EnumSet.of(Operation.INSTANCES)),
        /** The registry responds with success but ignores the request. */
        IGNORE(EnumSet.of(Operation.REGISTER, Operation.HEARTBEAT, Operation.DEREGISTER)),
        /** The registry expires the lease just before it processes the heartbeat. */
        LOSE_LEASE(EnumSet.of(Operation.HEARTBEAT));

        private final Set<Operation> operations;

        Kind(Set<Operation> operations) {
            this.operations = operations;
        }

        /** Returns the operations that support this effect. */
        public Set<Operation> operations() {
            return EnumSet.copyOf(operations);
        }
    }

    /**
     * Creates an effect.
     *
     * @throws IllegalArgumentException if the kind is {@link Kind#RESPOND} and the status is not between 200 and 599
     */
    public FaultEffect {
        Require.that(kind != Kind.RESPOND || status >= 200 && status <= 599, "status", status, "200 to 599");
    }

    static FaultEffect of(Kind kind) {
        return new FaultEffect(kind, 0, "");
    }

    /** Returns a description such as {@code respond 503}. */
    @Override
    public String toString() {
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return kind == Kind.RESPOND ? name + " " + status : name;
    }
}
