package io.rollcall.spring.internal.startup;

import io.rollcall.spring.internal.migration.OldSettingsPropertySource;
import io.rollcall.spring.internal.startup.RemoteImportSkipper.Scope;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;

/**
 * Reads the application's configuration ahead of Spring Boot, which processes imports from the command line before it
 * has read any file, and imports from a file before it has read the profiles. This class is thread-safe.
 */
final class EarlyConfiguration {
    private final ConfigurableEnvironment environment;
    private final SpringApplication application;
    private final ConfigurableBootstrapContext bootstrap;
    private volatile boolean started;
    private @Nullable ConfigurableEnvironment remoteEnvironment;

    EarlyConfiguration(
            ConfigurableEnvironment environment,
            SpringApplication application,
            ConfigurableBootstrapContext bootstrap) {
        this.environment = environment;
        this.application = application;
        this.bootstrap = bootstrap;
        bootstrap.addCloseListener(event -> started = true);
    }

    /** Returns a binder for the environment and the application's files. */
    Binder readFiles() {
        return Binder.get(loadFiles());
    }

    /**
     * Returns a binder that also reads imports such as {@code vault://}, or null if they add nothing. Spring Boot runs
     * these imports again. Both runs share the bootstrap context, in which Vault keeps its login.
     */
    synchronized @Nullable Binder readRemoteImports() {
        if (started) {
            return null; // The environment already contains the imports.
        }
        if (remoteEnvironment == null) {
            remoteEnvironment = loadWithout(Scope.CONFIG_SERVER, bootstrap);
        }
        int localSourceCount = loadFiles().getPropertySources().size();
        return remoteEnvironment.getPropertySources().size() > localSourceCount ? Binder.get(remoteEnvironment) : null;
    }

    private ConfigurableEnvironment loadFiles() {
        return loadWithout(Scope.ALL, new DefaultBootstrapContext());
    }

    private ConfigurableEnvironment loadWithout(Scope skippedImports, ConfigurableBootstrapContext context) {
        StandardEnvironment copy = new StandardEnvironment();
        environment.getPropertySources().forEach(copy.getPropertySources()::addLast);
        copy.getPropertySources().remove(OldSettingsPropertySource.NAME); // The lookup has its own translation.
        copy.setActiveProfiles(environment.getActiveProfiles());
        RemoteImportSkipper.enableIn(copy, skippedImports);
        ConfigurationPropertySources.attach(copy);
        ConfigDataEnvironmentPostProcessor.applyTo(
                copy, application.getResourceLoader(), context, application.getAdditionalProfiles());
        return copy;
    }
}
