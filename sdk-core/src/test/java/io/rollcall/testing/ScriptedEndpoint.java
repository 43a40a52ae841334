package io.rollcall.testing;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.internal.json.UnreadableException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A fake registry endpoint without data. Counts calls, which succeed or fail as scripted. Not thread-safe. */
public final class ScriptedEndpoint implements RegistryBackend {
    private final String name;
    private final Set<String> unreadableServices = new HashSet<>();
    private @Nullable Kind failure;
    private boolean healsAfterFailure;
    private boolean servesOnlyCache;
    private int calls;
    private int watches;
    private @Nullable WatchListener listener;

    /** Creates a healthy endpoint. */
    public ScriptedEndpoint(String name) {
        this.name = name;
    }

    /** Makes every call fail with {@code kind}. */
    public void failWith(Kind kind) {
        failure = kind;
        healsAfterFailure = false;
    }

    /** Makes the next call fail with {@code kind}. */
    public void failOnceWith(Kind kind) {
        failure = kind;
        healsAfterFailure = true;
    }

    /** Makes the responses for {@code service} unreadable. */
    public void makeUnreadable(String service) {
        unreadableServices.add(service);
    }

    /** Makes fetches return lists of unknown age. */
    public void serveOnlyCache() {
        servesOnlyCache = true;
    }

    /** Makes every call succeed. */
    public void heal() {
        servesOnlyCache = false;
        failure = null;
    }

    /** Returns the number of calls, excluding watches. */
    public int calls() {
        return calls;
    }

    /** Returns the number of watches. */
    public int watches() {
        return watches;
    }

    /** Returns the listener of the last watch. */
    public WatchListener listener() {
        return Objects.requireNonNull(listener);
    }

    private void onCall() {
        calls++;
        Kind kind = failure;
        if (kind != null) {
            failure = healsAfterFailure ? null : kind;
            throw new RegistryException(kind, name + " fails as ordered");
        }
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.allOf(Capability.class);
    }

    @Override
    public Lease register(ServiceInstance instance) {
        onCall();
        return new Lease(Duration.ofSeconds(30), Duration.ofSeconds(10));
    }

    @Override
    public Optional<Lease> renew(ServiceInstance instance) {
        onCall();
        return Optional.empty();
    }

    @Override
    public void deregister(ServiceInstance instance) {
        onCall();
    }

    @Override
    public Optional<ServiceView> fetch(String service, @Nullable ServiceView cachedView) {
        onCall();
        if (unreadableServices.contains(service)) {
            throw new RegistryException(
                    Kind.UNAVAILABLE, name + ": " + service + " is unreadable", new UnreadableException("too large"));
        }
        return Optional.of(ServiceView.builder(service)
                .incarnation(name)
                .revision(servesOnlyCache ? ServiceView.UNKNOWN_REVISION : calls)
                .build());
    }

    @Override
    public Set<String> findUnchanged(List<ServiceView> cachedViews) {
        onCall();
        return Set.of(name);
    }

    @Override
    public List<String> services() {
        onCall();
        return List.of();
    }

    @Override
    public Watch watch(Set<String> services, WatchListener newListener) {
        watches++;
        listener = newListener;
        return () -> {};
    }

    @Override
    public void close() {
        listener = null;
    }

    @Override
    public String toString() {
        return name;
    }
}
