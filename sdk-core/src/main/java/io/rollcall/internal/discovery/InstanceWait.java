package io.rollcall.internal.discovery;

import io.rollcall.event.Subscription;
import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.loadbalancer.policy.InternalPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.RegistryException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits until enough instances of a service are up and have a weight above 0. */
public final class InstanceWait {
    private InstanceWait() {}

    public static ServiceSnapshot awaitInstances(CachedService service, int count, Duration timeout) {
        CompletableFuture<ServiceSnapshot> result = new CompletableFuture<>();
        try (Subscription ignored = service.subscribe(event -> completeIfEnoughUp(event.after(), count, result))) {
            completeIfEnoughUp(service.balancer().snapshot(), count, result);
            return result.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw tooFewInstances(service.balancer().snapshot(), count, "after " + DurationFormat.of(timeout), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw tooFewInstances(service.balancer().snapshot(), count, "when interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void completeIfEnoughUp(
            ServiceSnapshot snapshot, int count, CompletableFuture<ServiceSnapshot> result) {
        if (countUp(snapshot) >= count) {
            result.complete(snapshot);
        }
    }

    /**
     * Ignores the service's policy, so that a caller can also wait for an instance in a lane or another environment.
     */
    private static long countUp(ServiceSnapshot snapshot) {
        return snapshot.instances().stream()
                .filter(instance -> InternalPolicy.isEligible(ServicePolicy.defaults(), instance))
                .count();
    }

    private static RegistryException tooFewInstances(
            ServiceSnapshot snapshot, int count, String circumstance, Exception cause) {
        return new RegistryException(
                RegistryException.Kind.TIMEOUT,
                snapshot.service() + ": " + countUp(snapshot) + " of " + count + " instances were up " + circumstance
                        + "; known: " + snapshot.instances() + " (" + snapshot.source()
                        + "). Next: check that they run, register, and have a weight above 0.",
                cause);
    }
}
