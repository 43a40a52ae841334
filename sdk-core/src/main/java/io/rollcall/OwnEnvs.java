package io.rollcall;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.rollcall.internal.lease.ManagedRegistration;
import io.rollcall.model.ServiceInstance;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The environments in which the calls of this process stay. They are those of its registrations, unless a framework has
 * set one. The environment of the last registration outlasts it, because a stopping process still makes calls.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Reading takes no lock, and the listener runs without the lock.
 */
final class OwnEnvs {
    private final Runnable listener;

    @GuardedBy("this")
    private final Map<ManagedRegistration, String> envsByRegistration = new HashMap<>();

    /** A relay has thousands of registrations, so a change must not visit them all. */
    @GuardedBy("this")
    private final Map<String, Integer> registrationCounts = new HashMap<>();

    private volatile Set<String> registeredEnvs = Set.of();
    private volatile @Nullable Set<String> configuredEnvs;

    OwnEnvs(Runnable listener) {
        this.listener = listener;
    }

    Set<String> get() {
        return Objects.requireNonNullElse(configuredEnvs, registeredEnvs);
    }

    /** Sets the environment regardless of the registrations. Null or a blank value means none. */
    void set(@Nullable String env) {
        configuredEnvs = env == null || env.isBlank() ? Set.of() : Set.of(env.strip());
        listener.run();
    }

    /** Gives an instance of this process the environment that a framework has set, unless it has one. */
    ServiceInstance applyTo(ServiceInstance instance) {
        Set<String> envs = configuredEnvs;
        return envs == null
                        || envs.isEmpty()
                        || instance.env() != null
                        || !instance.host().isEmpty()
                ? instance
                : instance.toBuilder().env(envs.iterator().next()).build();
    }

    /**
     * Sets the environment to that of the application's own registration, now and after each update. Other
     * registrations then no longer matter, so use this method instead of {@link #track}.
     */
    ManagedRegistration followOnly(ManagedRegistration registration) {
        Runnable refresh = () -> set(registration.instance().env());
        registration.setUpdateListener(refresh);
        refresh.run();
        return registration;
    }

    /** Follows the environment of {@code registration} until the registration ends. */
    ManagedRegistration track(ManagedRegistration registration) {
        Runnable refresh = () -> {
            if (recordEnv(registration)) {
                listener.run();
            }
        };
        registration.setUpdateListener(refresh);
        refresh.run();
        registration.whenTerminated().thenRun(refresh);
        return registration;
    }

    /** Returns whether the environments have changed. */
    private synchronized boolean recordEnv(ManagedRegistration registration) {
        String previousEnv = envsByRegistration.remove(registration);
        if (previousEnv != null) {
            registrationCounts.computeIfPresent(previousEnv, (key, count) -> count == 1 ? null : count - 1);
        }
        String env = registration.instance().env();
        boolean hasEnded = registration.whenTerminated().isDone();
        if (env != null && !env.isBlank() && !hasEnded) {
            envsByRegistration.put(registration, env.strip());
            registrationCounts.merge(env.strip(), 1, Integer::sum);
        }
        if ((hasEnded && registrationCounts.isEmpty()) || registeredEnvs.equals(registrationCounts.keySet())) {
            return false;
        }
        registeredEnvs = Set.copyOf(registrationCounts.keySet());
        return true;
    }
}
