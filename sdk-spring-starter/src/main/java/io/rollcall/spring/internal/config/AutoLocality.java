package io.rollcall.spring.internal.config;

import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.ServiceProperties;
import io.rollcall.spring.ServiceProperties.Locality;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.StringUtils;

/**
 * Keeps the meaning of {@code locality: auto} if a higher property source or a service adds keys. Unlike a custom
 * locality, {@code auto} has no minimum number of instances, needs no zone, and counts the callers in each zone.
 */
public final class AutoLocality {
    private static final ConfigurationPropertyName DEFAULT_NAME =
            ConfigurationPropertyName.of("rollcall.defaults.locality");

    /** The bound form of {@code auto} without other keys. */
    private static final Locality PLAIN_AUTO = new Locality(true, null, null, null);

    private AutoLocality() {}

    /** Returns whether any policy uses {@code auto}. The properties must have been bound from {@code binder}. */
    public static boolean isUsed(RollcallProperties properties, Binder binder) {
        return isUsedBy(properties.defaults(), DEFAULT_NAME, binder)
                || properties.services().entrySet().stream()
                        .anyMatch(service -> isUsedBy(service.getValue(), localityName(service.getKey()), binder));
    }

    /** Returns {@code locality} with the defaults of {@code auto}, if its keys were added to that shorthand. */
    static Locality applyDefaults(Locality locality, ConfigurationPropertyName name, Binder binder) {
        if (!extendsAuto(locality, name, binder)) {
            return locality;
        }
        String instanceZone =
                binder.bind("rollcall.instance.zone", String.class).orElse(null);
        String zone = StringUtils.hasText(locality.zone()) ? locality.zone() : null;
        if (zone == null && !StringUtils.hasText(instanceZone)) {
            return PLAIN_AUTO; // The rule parser needs a zone for every other form.
        }
        return new Locality(true, zone, Objects.requireNonNullElse(locality.minInstances(), 0), locality.fallback());
    }

    private static boolean isUsedBy(@Nullable ServiceProperties policy, ConfigurationPropertyName name, Binder binder) {
        Locality locality = policy == null ? null : policy.locality();
        return locality != null && (RuleTree.isAuto(locality) || extendsAuto(locality, name, binder));
    }

    private static boolean extendsAuto(Locality locality, ConfigurationPropertyName name, Binder binder) {
        return RuleTree.hasOptions(locality) && (isSetToAuto(name, binder) || isDefaultAuto(binder));
    }

    /** Returns whether the default is {@code auto}, and no higher source disables it. */
    private static boolean isDefaultAuto(Binder binder) {
        ConfigurationPropertyName enabledName = DEFAULT_NAME.append("enabled");
        return isSetToAuto(DEFAULT_NAME, binder)
                && (binder.bind(enabledName, Bindable.of(Boolean.class)).orElseGet(() -> true)
                        || !PropertyPrecedence.of(binder).overridesShorthand(enabledName, DEFAULT_NAME));
    }

    private static boolean isSetToAuto(ConfigurationPropertyName name, Binder binder) {
        return RuleTree.AUTO.equals(binder.bind(name, Bindable.of(String.class)).orElse(null));
    }

    private static ConfigurationPropertyName localityName(String service) {
        return ConfigurationPropertyName.adapt(ConfiguredPolicies.policyName(service) + ".locality", '.');
    }
}
