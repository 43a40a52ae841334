package io.rollcall.spring.autoconfigure;

import io.rollcall.InternalRollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallConnectionDetails;
import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.internal.call.RegistryKind;
import io.rollcall.spring.internal.config.ConnectionConfigurer;
import io.rollcall.spring.internal.dev.DevRegistry;
import io.rollcall.spring.internal.migration.OldClientDefaults;
import io.rollcall.spring.internal.migration.OldSettingsPropertySource;
import io.rollcall.spring.internal.migration.UntranslatedClient;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Chooses the registry and its credentials. The first of these sources that names a registry applies:
 *
 * <ol>
 *   <li>a {@link RollcallConnectionDetails} bean,
 *   <li>a customizer or {@code rollcall.dev-registry.enabled=true}, which exclude each other,
 *   <li>{@code rollcall.registry},
 *   <li>the old client's keys, or Consul's address in {@code spring.config.import},
 *   <li>the development registry, if it is on the class path,
 *   <li>the old client's default address.
 * </ol>
 */
record RegistryConfigurer(
        RollcallProperties properties,
        ConfigurableEnvironment environment,
        OldClientDefaults oldDefaults,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<RollcallConnectionDetails> connections,
        ObjectProvider<DevRegistry> devRegistry) {

    /** Sets the registry on {@code builder}, and runs {@code customizers} once, at their place in the order. */
    void configure(RollcallBuilder builder, Consumer<RollcallBuilder> customizers) {
        RollcallConnectionDetails connection = connections.getIfAvailable();
        if (connection != null) {
            ConnectionConfigurer.apply(connection, builder);
            customizers.accept(builder);
            // The details also override the customizers, so that a test never registers in the real registry.
            ConnectionConfigurer.apply(connection, builder);
        } else {
            applyProperties(builder, customizers);
            completeMigration(builder);
        }
    }

    private void applyProperties(RollcallBuilder builder, Consumer<RollcallBuilder> customizers) {
        if (!isDevRegistryForced()) {
            OldSettingsPropertySource.check(environment, properties.migration().ignore());
        }
        ConnectionConfigurer.apply(properties, environment, oldDefaults::completeUrl, builder);
        InvalidSettingException tlsFailure = null;
        try {
            ConnectionConfigurer.applyTls(properties.tls(), bundles.getIfUnique(), builder);
        } catch (InvalidSettingException e) {
            tlsFailure = e;
        }
        customizers.accept(builder);
        applyDefaultRegistry(builder);
        // The training run of an image build has no secrets, and replaces the registry with a list.
        List<String> urls = InternalRollcall.settings(builder).registryUrls();
        boolean usesList = !urls.isEmpty() && urls.stream().allMatch(url -> RegistryKind.of(url) == RegistryKind.LIST);
        if (tlsFailure != null && !usesList) {
            throw tlsFailure;
        }
    }

    private void applyDefaultRegistry(RollcallBuilder builder) {
        Boolean devRegistryEnabled = properties.devRegistry().enabled();
        if (devRegistryEnabled != null || !oldDefaults.hasImportedAddress()) {
            DevRegistry.apply(devRegistryEnabled, devRegistry.getIfAvailable(), builder);
        }
        oldDefaults.applyTo(builder);
    }

    /** Handles the old settings whose effect depends on the chosen registry. */
    private void completeMigration(RollcallBuilder builder) {
        List<String> ignoredKeys = properties.migration().ignore();
        oldDefaults.warnAboutLostHealthCheck(ignoredKeys);
        UntranslatedClient.checkAll(
                environment, InternalRollcall.settings(builder).registryUrls(), ignoredKeys);
        boolean migrated = oldDefaults.isApplied()
                || (!isDevRegistryForced() && OldSettingsPropertySource.providesRegistry(environment));
        if (migrated && !isServerOnLoopback()) {
            // The old clients register the host's address even if the registry is on localhost.
            builder.preferNonLoopbackAddress(true);
        }
    }

    private boolean isDevRegistryForced() {
        return Boolean.TRUE.equals(properties.devRegistry().enabled());
    }

    private boolean isServerOnLoopback() {
        try {
            return Binder.get(environment)
                    .bind("server.address", InetAddress.class)
                    .map(InetAddress::isLoopbackAddress)
                    .orElse(false);
        } catch (BindException e) {
            // An application without a web server may use this key for something else.
            return false;
        }
    }
}
