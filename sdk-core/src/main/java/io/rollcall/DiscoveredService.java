package io.rollcall;

import io.rollcall.call.AttemptSender;
import io.rollcall.call.CallRequest;
import io.rollcall.call.Deadline;
import io.rollcall.event.ServiceChangedEvent;
import io.rollcall.event.Subscription;
import io.rollcall.internal.call.CallEnvironment;
import io.rollcall.internal.call.DelegatedCall;
import io.rollcall.internal.call.PendingCall;
import io.rollcall.internal.discovery.CachedService;
import io.rollcall.internal.discovery.Discovery;
import io.rollcall.internal.discovery.InstanceWait;
import io.rollcall.loadbalancer.Explanation;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.loadbalancer.NoInstanceException;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.model.RequestContext;
import io.rollcall.model.ServiceInstance;
import io.rollcall.model.ServiceSnapshot;
import io.rollcall.registry.RegistryException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A service to call: its instances, and the load balancer over them. Obtained from {@link Rollcall#service(String)},
 * which returns the same object for the same name. Use it for protocols other than HTTP; for HTTP there is
 * {@link Rollcall#httpClient()}.
 *
 * <pre>{@code
 * DiscoveredService users = rollcall.service("user-service");
 * try (Selection selection = users.select(RequestContext.of("x-canary", "true").key(userId))) {
 *     send(selection.instance(), request);
 *     selection.succeeded();
 * }
 * }</pre>
 *
 * <p>Only the first look-up of a service may block, for at most {@link RollcallBuilder#lookupTimeout(Duration)} and no
 * longer than the call, or the request being served, may take; event loops wait for {@link #ready()} instead. After
 * that the known snapshot is served, and refreshed in the background. There is one exception. If Consul cannot watch
 * all services, the first use of a service that was idle for 30 s waits up to 1 s for a refresh, and so does
 * {@code ready()}.
 *
 * <p>Threadsafe.
 *
 * @since 0.1
 */
public final class DiscoveredService {
    private final String name;
    private final Discovery discovery;
    private final CallEnvironment calls;
    private volatile CachedService entry;

    DiscoveredService(String name, Discovery discovery, CallEnvironment calls) {
        this.name = name;
        this.discovery = discovery;
        this.calls = calls;
        this.entry = discovery.follow(name);
    }

    /** The service's name. */
    public String name() {
        return name;
    }

    /**
     * Chooses an instance for a request without attributes or key.
     *
     * <p>Rollcall does not learn the outcome of the call, so a dead instance keeps its share of the calls until the
     * registry removes it. Prefer {@link #select(RequestContext)}, and report the outcome.
     *
     * @throws NoInstanceException if no instance is eligible
     * @throws RegistryException if nothing is known of the service yet because the registry could not be reached
     */
    public ServiceInstance choose() {
        return balancer().choose();
    }

    /**
     * Chooses an instance for {@code request}.
     *
     * <p>Rollcall does not learn the outcome of the call, so a dead instance keeps its share of the calls until the
     * registry removes it. Prefer {@link #select(RequestContext)}, and report the outcome.
     *
     * @throws NoInstanceException if no instance is eligible
     * @throws RegistryException if nothing is known of the service yet because the registry could not be reached
     */
    public ServiceInstance choose(RequestContext request) {
        return balancer().choose(request);
    }

    /**
     * Chooses an instance for {@code request} that is not {@code excluded}, such as one that a client has no connection
     * to; empty if there is none. It may be one of the route's fallbacks. The call is not counted.
     *
     * @throws RegistryException if nothing is known of the service yet because the registry could not be reached
     */
    public Optional<ServiceInstance> choose(RequestContext request, Predicate<ServiceInstance> excluded) {
        return balancer().choose(request, excluded);
    }

    /**
     * Selects an instance for {@code request}. The call counts as in flight until its outcome is reported to the
     * selection.
     *
     * @throws NoInstanceException if no instance is eligible
     * @throws RegistryException if nothing is known of the service yet because the registry could not be reached
     */
    public Selection select(RequestContext request) {
        return balancer().select(request);
    }

    /**
     * Selects the instance that was {@linkplain #choose(RequestContext) chosen} earlier for {@code request}; empty if
     * the instance has left since. For frameworks that choose an instance and call it in two steps, where the second
     * may never come.
     *
     * @throws RegistryException if nothing is known of the service yet because the registry could not be reached
     */
    public Optional<Selection> select(RequestContext request, ServiceInstance chosen) {
        return balancer().select(request, chosen);
    }

    /**
     * Reports the load that {@code instance} stated outside of a call, such as on a page of its own: the requests that
     * it has from all its callers. Strategies that compare loads use it for a second. Never blocks; does nothing if the
     * instance has left.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public void reportedLoad(ServiceInstance instance, int requestsInFlight) {
        current().balancer().reportedLoad(instance, requestsInFlight);
    }

    /**
     * Makes a call with a client of your own, for HTTP or another protocol. Instances, retries and their budget,
     * circuit breakers and events are as in {@link Rollcall#httpClient()}.
     *
     * <pre>{@code
     * Reply reply = users.call(CallRequest.repeatable("GET cart"), attempt -> client.send(attempt.instance().authority(), "GET cart"));
     * }</pre>
     *
     * @param sender makes each attempt, on this thread
     * @return the reply of the last attempt
     * @throws io.rollcall.http.ServiceCallException if the call gets no response, except after a timeout
     * @throws IOException after a timeout: a {@link java.net.SocketTimeoutException}, or the client's own timeout
     *     exception. {@link io.rollcall.http.ServiceCallException#find} returns the details. Exceptions of the sender's
     *     own code, which may be unchecked, are thrown unchanged.
     */
    public <R extends @Nullable Object> R call(CallRequest request, AttemptSender<R> sender) throws IOException {
        DelegatedCall call = new DelegatedCall(current().balancer(), request, calls);
        try {
            balancer(() -> endAfter(call.timeLeft()));
        } catch (RegistryException e) {
            throw call.unknown(e);
        }
        return call.execute(sender);
    }

    /**
     * Makes a call as {@link #call} does, with a client that does not block. This does not block either.
     *
     * @param sender begins each attempt; attempts after the first may begin on another thread
     * @return fails as {@link #call} does. Cancelling it cancels the stage of the attempt that runs
     */
    public <R extends @Nullable Object> CompletableFuture<R> callAsync(
            CallRequest request, AttemptSender<? extends CompletionStage<R>> sender) {
        CachedService followed = current().use();
        return new PendingCall<>(new DelegatedCall(followed.balancer(), request, calls), sender)
                .start(followed.isReady() ? null : followed.ready());
    }

    /** Explains the choice for a request without attributes or key, as {@link #explain(RequestContext)} does. */
    public Explanation explain() {
        return explain(RequestContext.empty());
    }

    /** Explains which instance {@code request} would go to now, and why the others are ruled out. Selects nothing. */
    public Explanation explain(RequestContext request) {
        return balancer().explain(request);
    }

    /** The snapshot in force: the instances, its age, and its source. */
    public ServiceSnapshot snapshot() {
        return balancer().snapshot();
    }

    /**
     * Returns the cached snapshot, or empty if the first lookup has not succeeded yet. Never blocks, and does not count
     * as a use of the service, so it suits monitoring.
     */
    public Optional<ServiceSnapshot> cachedSnapshot() {
        CachedService followed = current();
        return followed.isKnown() ? Optional.of(followed.balancer().snapshot()) : Optional.empty();
    }

    /** All known instances, whatever their status. Unmodifiable. */
    public List<ServiceInstance> instances() {
        return snapshot().instances();
    }

    /**
     * Returns the instances that {@code request} could go to now, on its first attempt or on a retry. Selects nothing
     * and never blocks. The list is unmodifiable, and empty until the service is {@linkplain #ready() known}.
     */
    public List<ServiceInstance> eligibleInstances(RequestContext request) {
        return current().balancer().eligibleInstances(request);
    }

    /**
     * Instances in {@link #instances()} that the registry no longer lists as up: it appears to have lost its data, or
     * their leases ran out together with most others, and they are probably alive. Each is retained for at most
     * {@link RollcallBuilder#retainLostInstances(Duration)}, and dropped when it refuses a connection. See also
     * {@link ServiceSnapshot#unconfirmed()}.
     */
    public List<ServiceInstance> retained() {
        return current().retained();
    }

    /**
     * Completes with a snapshot of this service as soon as it can be used without waiting. Never blocks. Fails with a
     * {@link RegistryException} if the look-up in progress fails; the next call then starts another.
     */
    public CompletionStage<ServiceSnapshot> ready() {
        return current().ready();
    }

    /**
     * Waits until at least {@code count} instances are up.
     *
     * @return the snapshot that has them
     * @throws RegistryException of kind TIMEOUT if there are fewer after {@code timeout}, or if the thread is
     *     interrupted; the message lists the known instances
     */
    public ServiceSnapshot awaitInstances(int count, Duration timeout) {
        CachedService followed = current();
        followed.ready();
        return InstanceWait.until(followed, count, timeout);
    }

    /**
     * Notifies {@code subscriber} of every change of the instances from now on, one at a time, on a thread of the SDK.
     * It must not block. If it throws, the exception is logged, and the next change is still delivered.
     *
     * @return the running subscription; closing it ends the notifications
     */
    public Subscription onChange(Consumer<ServiceChangedEvent> subscriber) {
        return current().subscribe(subscriber);
    }

    /** The policy in force. */
    public ServicePolicy policy() {
        return current().balancer().policy();
    }

    /** Applies a policy to new calls; calls in flight keep theirs. */
    public void setPolicy(ServicePolicy policy) {
        CachedService followed = current();
        followed.pin();
        followed.balancer().setPolicy(policy);
    }

    /** The balancer, once the first snapshot is known; waits for it, as long as the request being served may take. */
    private LoadBalancer balancer() {
        return balancer(() -> endAfter(Deadline.current().left()));
    }

    /** @param end makes what ends the wait, if there is one */
    LoadBalancer balancer(Supplier<CompletableFuture<?>> end) {
        CachedService followed = entry;
        if (!followed.isReady()) {
            followed = current();
            followed.awaitKnown(end.get());
        }
        return followed.use().balancer();
    }

    private static CompletableFuture<?> endAfter(@Nullable Duration left) {
        CompletableFuture<?> end = new CompletableFuture<>();
        return left == null ? end : end.completeOnTimeout(null, left.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A new entry if the service was forgotten meanwhile. */
    CachedService current() {
        CachedService followed = entry;
        if (!followed.isKnown()) {
            followed = discovery.follow(name);
            entry = followed;
        }
        return followed;
    }

    @Override
    public String toString() {
        return "DiscoveredService[" + entry.balancer().snapshot() + "]";
    }
}
