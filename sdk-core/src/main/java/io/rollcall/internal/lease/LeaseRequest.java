package io.rollcall.internal.lease;

import io.rollcall.loadbalancer.internal.text.NextStep;
import io.rollcall.loadbalancer.internal.text.QuotedMessage;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request to the registry about one lease.
 *
 * @param kind the type of request, or {@link Kind#NOTHING} if no request is needed
 * @param instance the desired state at the time the request was created
 * @param verifyListing whether to also verify that the registry still lists the instance
 */
record LeaseRequest(Kind kind, ServiceInstance instance, boolean verifyListing) {

    /**
     * A placeholder lease for an instance that the registry does not list. The lease loop uses its heartbeat interval
     * to schedule the next request.
     */
    static final Lease PLACEHOLDER_LEASE = new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));

    enum Kind {
        NOTHING,
        REGISTER,
        RENEW,
        /**
         * Deregisters an instance while it is not UP. Some registries cannot store a status, so removing the instance
         * is the only way to stop its traffic.
         */
        WITHHOLD,
        DEREGISTER
    }

    static LeaseRequest nothing(ServiceInstance instance) {
        return new LeaseRequest(Kind.NOTHING, instance, false);
    }

    /**
     * Sends the request and blocks until it completes. Failures are returned in the result, never thrown.
     *
     * @param log reports a lease that is outside the {@link LeaseBounds}
     */
    LeaseResult sendTo(RegistryBackend backend, long sentNanos, RegistrationLog log) {
        try {
            Lease grantedLease = callBackend(backend);
            return new LeaseResult(this, grantedLease == null ? null : clampLease(grantedLease, log), null, sentNanos);
        } catch (Throwable e) {
            return new LeaseResult(this, null, toRegistryException(e), sentNanos);
        }
    }

    /**
     * Sends the request, and returns the granted lease or null.
     *
     * @throws RegistryException if the request fails, or with kind {@code NOT_FOUND} if a renewed instance is not
     *     listed
     */
    private @Nullable Lease callBackend(RegistryBackend backend) {
        return switch (kind) {
            case REGISTER -> backend.register(instance);
            case RENEW -> renew(backend);
            case WITHHOLD -> {
                backend.deregister(instance);
                yield PLACEHOLDER_LEASE;
            }
            case DEREGISTER -> {
                backend.deregister(instance);
                yield null;
            }
            case NOTHING -> null;
        };
    }

    private static Lease clampLease(Lease grantedLease, RegistrationLog log) {
        Lease clampedLease = LeaseBounds.clamp(grantedLease);
        if (!clampedLease.equals(grantedLease)) {
            log.logClampedLease(grantedLease, clampedLease);
        }
        return clampedLease;
    }

    private RegistryException toRegistryException(Throwable e) {
        return e instanceof RegistryException registryException
                ? registryException
                : new RegistryException(
                        RegistryException.Kind.UNAVAILABLE,
                        this + " ended with " + QuotedMessage.of(e.toString()) + ". Next: " + NextStep.forFailure(e)
                                + ".",
                        e);
    }

    private @Nullable Lease renew(RegistryBackend backend) {
        Optional<Lease> grantedLease = backend.renew(instance);
        if (verifyListing && !backend.isRegistered(instance)) {
            throw new RegistryException(
                    RegistryException.Kind.NOT_FOUND,
                    this + ": the lease was renewed, but the instance is not listed. Registering it again.");
        }
        return grantedLease.orElse(null);
    }

    @Override
    public String toString() {
        return kind + " " + instance.service() + "/" + instance.id();
    }
}
