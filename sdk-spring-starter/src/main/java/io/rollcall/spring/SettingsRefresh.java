package io.rollcall.spring;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Applies changed properties at run time: policies of services, rules, and the metadata of the registered instance,
 * which is updated in place and stays registered. Renewed credentials need nothing. Other changed properties need a
 * restart, so only their names are logged. Invalid properties are logged and change nothing.
 *
 * <p><b>Concurrency.</b> Threadsafe: one refresh at a time.
 */
class SettingsRefresh implements ApplicationListener<EnvironmentChangeEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsRefresh.class);
    private static final String PREFIX = "rollcall";
    private static final List<String> REFRESHED = List.of(
            "rollcall.defaults",
            "rollcall.services",
            "rollcall.rules",
            "rollcall.instance.version",
            "rollcall.instance.env",
            "rollcall.instance.zone",
            "rollcall.instance.weight",
            "rollcall.instance.metadata");

    private final ConfigurableEnvironment environment;
    private final RollcallPolicies policies;
    private final @Nullable OwnInstance own;
    private final @Nullable RollcallRegistration registration;
    private final RollcallProperties first;
    private RollcallProperties current;

    /** @param own null, as {@code registration}, if this application is not registered */
    SettingsRefresh(
            ConfigurableEnvironment environment,
            RollcallProperties current,
            RollcallPolicies policies,
            @Nullable OwnInstance own,
            @Nullable RollcallRegistration registration) {
        this.environment = environment;
        this.first = current;
        this.current = current;
        this.policies = policies;
        this.own = own;
        this.registration = registration;
    }

    /** Reads the properties, and applies the changes. */
    @Override
    public synchronized void onApplicationEvent(EnvironmentChangeEvent event) {
        try {
            OldSettingsPropertySource.afterRefresh(environment);
            RollcallProperties now = ShorthandBindHandler.bind(Binder.get(environment));
            List<String> changed = Differences.between(current, now, PREFIX);
            if (!changed.isEmpty()) {
                refresh(now, changed);
            }
        } catch (BindException | InvalidSettingException e) {
            LOG.error("Changed properties were refused, the previous ones stay in force. {}", reason(e), e);
        }
    }

    private static @Nullable String reason(RuntimeException e) {
        return e instanceof BindException failure && failure.getProperty() != null
                ? failure.getProperty().getName() + ": cannot be converted"
                : e.getMessage();
    }

    private void refresh(RollcallProperties now, List<String> changed) {
        if (own != null) {
            own.check(now.instance());
        }
        policies.change(now);
        if (own != null) {
            Map<String, String> before = own.metadata();
            own.change(now.instance());
            update(before, own.metadata());
        }
        List<String> restart = changed.stream()
                .filter(name -> REFRESHED.stream().noneMatch(known -> isAtOrBelow(name, known)))
                .filter(name -> !isRenewed(name, now))
                .toList();
        current = now;
        if (!restart.isEmpty()) {
            LOG.warn("{} changed, which takes effect only when this application is restarted.", restart);
        }
    }

    /** Whether the next request to the registry has the new value, as with credentials that replace others. */
    private boolean isRenewed(String name, RollcallProperties now) {
        return name.equals("rollcall.token")
                ? first.token() != null && now.token() != null
                : name.matches("rollcall\\.(username|password)") && first.username() != null && now.username() != null;
    }

    private static boolean isAtOrBelow(String name, String known) {
        return name.equals(known) || name.startsWith(known + ".");
    }

    /** Metadata that was set in other ways stays. */
    private void update(Map<String, String> before, Map<String, String> now) {
        if (registration == null || before.equals(now)) {
            return;
        }
        registration.update(instance -> {
            before.keySet().stream().filter(key -> !now.containsKey(key)).forEach(instance::removeMetadata);
            now.entrySet().stream()
                    .filter(entry -> !before.entrySet().contains(entry))
                    .forEach(entry -> instance.metadata(entry.getKey(), entry.getValue()));
        });
    }
}
