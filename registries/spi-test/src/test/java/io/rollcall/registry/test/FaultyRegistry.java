package io.rollcall.registry.test;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.Capability;
import io.rollcall.registry.Lease;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.Watch;
import io.rollcall.registry.WatchListener;
import io.rollcall.registry.support.InvalidEntries;
import io.rollcall.registry.support.RegistryFailures;
import io.rollcall.registry.support.TimedViews;
import io.rollcall.registry.support.Watches;
import io.rollcall.registry.text.InstanceText;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A backend with an in-memory registry and at most one deliberate mistake. This class is thread-safe. */
final class FaultyRegistry implements RegistryBackend {
    enum Mistake {
        NONE,
        REGISTER_KEEPS_OLD_METADATA,
        RENEW_REVIVES,
        RENEW_IGNORES_STATUS,
        RENEW_DOES_NOT_EXTEND_LEASE,
        NO_FENCING,
        DEREGISTER_IS_NOT_FENCED,
        DEREGISTER_REMOVES_SIBLINGS,
        EXPIRED_GENERATION_BLOCKS,
        LISTS_EXPIRED,
        CONSTANT_REVISION,
        MATCHES_PREFIX_OF_NAME,
        STORES_NAME_IN_LOWER_CASE,
        TRUNCATES_LONG_VALUES,
        ONE_INVALID_ENTRY_FAILS_ALL,
        OUTAGE_IS_EMPTY_LIST,
        OUTAGE_THROWS_RAW_EXCEPTION,
        OUTAGE_BYPASSES_TIMED_VIEWS,
        ERROR_STOPS_WATCH_SILENTLY,
        ERROR_IS_RETRIED_WITHOUT_BACKOFF,
        WORKS_AFTER_CLOSE,
        DEFAULT_TO_STRING
    }

    private record Key(String service, String id) {}

    private record Row(String text, long expiryNanos) {
        boolean isLive() {
            return expiryNanos - System.nanoTime() > 0;
        }
    }

    private static final String NAME = "memory:";

    private final Map<Key, Row> rows = new HashMap<>();
    private final Mistake mistake;
    private final Duration ttl;
    private final RegistryFailures failures;
    private final InvalidEntries invalidEntries;
    private final TimedViews views;
    private final Watches watches;
    private boolean reachable = true;
    private boolean closed;

    FaultyRegistry(Mistake mistake, Duration ttl, BackendContext context) {
        this.mistake = mistake;
        this.ttl = ttl;
        this.failures = new RegistryFailures(
                NAME, new RegistryFailures.Advice("Wait.", "Fix.", "Log in."), context.credentials());
        this.invalidEntries = new InvalidEntries(NAME, context.onInvalidEntries());
        this.views = TimedViews.of(context);
        this.watches = new Watches(NAME, context.threads());
    }

    synchronized void setReachable(boolean reachable) {
        this.reachable = reachable;
    }

    synchronized void addInvalidEntry(String service) {
        rows.put(new Key(service, "broken"), new Row("not JSON", newExpiryNanos()));
    }

    @Override
    public Set<Capability> capabilities() {
        return EnumSet.of(Capability.REGISTRATION, Capability.STATUS);
    }

    @Override
    public synchronized Lease register(ServiceInstance instance) {
        ServiceInstance storedInstance = requireNotSuperseded(instance);
        boolean keepsOldMetadata = mistake == Mistake.REGISTER_KEEPS_OLD_METADATA && storedInstance != null;
        write(keepsOldMetadata ? storedInstance : instance, newExpiryNanos());
        return new Lease(ttl, ttl.dividedBy(3));
    }

    @Override
    public synchronized Optional<Lease> renew(ServiceInstance instance) {
        ServiceInstance storedInstance = requireNotSuperseded(instance);
        if (storedInstance == null && mistake != Mistake.RENEW_REVIVES) {
            throw failures.failed(Kind.NOT_FOUND, "renewing", "the instance is not registered");
        }
        write(
                mistake == Mistake.RENEW_IGNORES_STATUS ? storedInstance : instance,
                mistake == Mistake.RENEW_DOES_NOT_EXTEND_LEASE
                        ? rows.get(keyOf(instance)).expiryNanos()
                        : newExpiryNanos());
        return Optional.empty();
    }

    @Override
    public synchronized void deregister(ServiceInstance instance) {
        if (mistake != Mistake.DEREGISTER_IS_NOT_FENCED) {
            requireNotSuperseded(instance);
        }
        if (mistake == Mistake.DEREGISTER_REMOVES_SIBLINGS) {
            rows.keySet().removeIf(key -> key.service().equals(instance.service()));
        }
        rows.remove(keyOf(instance));
    }

    @Override
    public synchronized Optional<ServiceView> fetch(String service, @Nullable ServiceView knownView) {
        if (mistake == Mistake.OUTAGE_BYPASSES_TIMED_VIEWS) {
            requireAvailable();
        }
        return views.fetch(service, knownView, () -> readEntries(service))
                .map(view -> mistake == Mistake.CONSTANT_REVISION
                        ? view.toBuilder().revision(1).build()
                        : view);
    }

    private InvalidEntries.Entries<ServiceInstance> readEntries(String service) {
        if (mistake == Mistake.OUTAGE_IS_EMPTY_LIST && !reachable) {
            return new InvalidEntries.Entries<>(List.of(), List.of());
        }
        List<String> texts = listedKeys().stream()
                .filter(key -> mistake == Mistake.MATCHES_PREFIX_OF_NAME
                        ? key.service().startsWith(service)
                        : key.service().equals(service))
                .map(key -> rows.get(key).text())
                .toList();
        if (mistake == Mistake.ONE_INVALID_ENTRY_FAILS_ALL) {
            texts.forEach(text -> InstanceText.read(service, text));
        }
        return invalidEntries.read(service, texts, text -> InstanceText.read(service, text), text -> "");
    }

    @Override
    public synchronized List<String> services() {
        return invalidEntries.readServiceNames(
                listedKeys().stream().map(Key::service).toList());
    }

    @Override
    public Watch watch(Set<String> services, WatchListener listener) {
        WatchListener faultyListener = switch (mistake) {
            case ERROR_STOPS_WATCH_SILENTLY -> retryOnError(listener, 1);
            case ERROR_IS_RETRIED_WITHOUT_BACKOFF -> retryOnError(listener, 100);
            default -> listener;
        };
        return watches.startPolling(this, services, Duration.ofMillis(50), faultyListener);
    }

    private WatchListener retryOnError(WatchListener listener, int maxAttempts) {
        return new RecordingListener() {
            @Override
            public void onChange(ServiceView view) {
                try {
                    listener.onChange(view);
                } catch (StackOverflowError e) {
                    if (maxAttempts == 1) {
                        throw e;
                    }
                    retryOnError(listener, maxAttempts - 1).onChange(view);
                }
            }

            @Override
            public void onEnd(@Nullable RegistryException cause) {
                if (mistake != Mistake.ERROR_STOPS_WATCH_SILENTLY) {
                    listener.onEnd(cause);
                }
            }
        };
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = mistake != Mistake.WORKS_AFTER_CLOSE;
        }
        watches.end(failures.closed("watching"));
    }

    @Override
    public String toString() {
        return mistake == Mistake.DEFAULT_TO_STRING ? super.toString() : NAME;
    }

    private List<Key> listedKeys() {
        requireAvailable();
        return rows.keySet().stream()
                .filter(key -> rows.get(key).isLive() || mistake == Mistake.LISTS_EXPIRED)
                .toList();
    }

    /** Returns the stored version of {@code instance}, or null if the registry has none. */
    private @Nullable ServiceInstance requireNotSuperseded(ServiceInstance instance) {
        requireAvailable();
        Row row = rows.get(keyOf(instance));
        if (row == null || !(row.isLive() || mistake == Mistake.EXPIRED_GENERATION_BLOCKS)) {
            return null;
        }
        ServiceInstance storedInstance = InstanceText.read(instance.service(), row.text());
        if (storedInstance.generation() > instance.generation() && mistake != Mistake.NO_FENCING) {
            throw failures.superseded("writing", storedInstance.generation(), instance.generation());
        }
        return storedInstance;
    }

    private void requireAvailable() {
        if (closed) {
            throw failures.closed("connecting");
        }
        if (!reachable) {
            RegistryException failure = failures.failed(Kind.UNAVAILABLE, "connecting", "connection refused");
            throw mistake == Mistake.OUTAGE_THROWS_RAW_EXCEPTION ? new IllegalStateException(failure) : failure;
        }
    }

    private void write(ServiceInstance instance, long expiryNanos) {
        ServiceInstance.Builder builder = instance.toBuilder();
        if (mistake == Mistake.TRUNCATES_LONG_VALUES) {
            instance.metadata()
                    .forEach((key, value) -> builder.metadata(key, value.substring(0, Math.min(value.length(), 255))));
        }
        rows.put(keyOf(instance), new Row(InstanceText.of(builder.build()), expiryNanos));
    }

    private Key keyOf(ServiceInstance instance) {
        String service = instance.service();
        return new Key(
                mistake == Mistake.STORES_NAME_IN_LOWER_CASE ? service.toLowerCase(Locale.ROOT) : service,
                instance.id());
    }

    private long newExpiryNanos() {
        return System.nanoTime() + ttl.toNanos();
    }
}
