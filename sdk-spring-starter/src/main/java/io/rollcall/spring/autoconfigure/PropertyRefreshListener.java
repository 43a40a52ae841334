package io.rollcall.spring.autoconfigure;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.internal.config.PolicyManager;
import io.rollcall.spring.internal.config.PropertyDiff;
import io.rollcall.spring.internal.config.ShorthandBindHandler;
import io.rollcall.spring.internal.migration.OldSettingsPropertySource;
import io.rollcall.spring.internal.registration.ApplicationInstance;
import io.rollcall.spring.internal.registration.DefaultRollcallRegistration;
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
 * Applies changed properties at runtime. Service policies, the rule file location and instance metadata can change
 * without a restart. The instance stays registered while its metadata is updated. Credentials need no handling here,
 * because they are read for each request.
 *
 * <p>Changes to other properties require a restart, so this class only logs the names of those properties. If a new
 * value is invalid, the error is logged and the previous values remain active.
 *
 * <p><b>Concurrency.</b> This class is thread-safe. Refreshes run one at a time.
 */
public class PropertyRefreshListener implements ApplicationListener<EnvironmentChangeEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyRefreshListener.class);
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
    private final PolicyManager policies;
    private final @Nullable ApplicationInstance own;
    private final @Nullable DefaultRollcallRegistration registration;
    private final RollcallProperties first;
    private RollcallProperties current;

    /** Creates the listener. Both {@code own} and {@code registration} are null if registration is disabled. */
    PropertyRefreshListener(
            ConfigurableEnvironment environment,
            RollcallProperties current,
            PolicyManager policies,
            @Nullable ApplicationInstance own,
            @Nullable DefaultRollcallRegistration registration) {
        this.environment = environment;
        this.first = current;
        this.current = current;
        this.policies = policies;
        this.own = own;
        this.registration = registration;
    }

    /** Rebinds the properties and applies the changes. */
    @Override
    public synchronized void onApplicationEvent(EnvironmentChangeEvent event) {
        try {
            OldSettingsPropertySource.afterRefresh(environment);
            RollcallProperties now = ShorthandBindHandler.bind(Binder.get(environment));
            List<String> changed = PropertyDiff.between(current, now, PREFIX);
            if (!changed.isEmpty()) {
                refresh(now, changed);
            }
        } catch (BindException | InvalidSettingException e) {
            LOG.error("Rejected the changed properties. The previous values remain active. {}", reason(e), e);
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

    /**
     * Returns whether the changed property is a credential that was already set at startup and now has a new value.
     * Such a change needs no restart, because Rollcall reads the credential again for each registry request.
     */
    private boolean isRenewed(String name, RollcallProperties now) {
        return name.equals("rollcall.token")
                ? first.token() != null && now.token() != null
                : name.matches("rollcall\\.(username|password)") && first.username() != null && now.username() != null;
    }

    private static boolean isAtOrBelow(String name, String known) {
        return name.equals(known) || name.startsWith(known + ".");
    }

    /** Updates the registered metadata. Entries that did not come from properties are preserved. */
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
