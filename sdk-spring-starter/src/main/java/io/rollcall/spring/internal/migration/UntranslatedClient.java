package io.rollcall.spring.internal.migration;

import io.rollcall.model.ServiceInstance;
import io.rollcall.spring.InvalidSettingException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.ClassPathResource;

/**
 * Describes a Spring Cloud discovery client whose properties Rollcall reports, but does not translate. The properties
 * are checked only if Rollcall uses that client's registry. Subclasses are immutable.
 */
public abstract class UntranslatedClient {
    UntranslatedClient() {}

    static List<UntranslatedClient> all() {
        return List.of(new OldKubernetesClient(), new OldZookeeperClient());
    }

    /**
     * Logs a warning about the old settings that no longer apply.
     *
     * @param urls the URLs of all registries that Rollcall uses
     * @param ignoredKeys the keys that should not be reported
     * @throws InvalidSettingException if an old key hides services that Rollcall would discover
     */
    public static void checkAll(ConfigurableEnvironment environment, List<String> urls, List<String> ignoredKeys) {
        createReport(environment, urls).check(ignoredKeys);
    }

    static MigrationReport createReport(ConfigurableEnvironment environment, List<String> urls) {
        OldSettings settings = OldSettings.of(environment);
        MigrationReport report = new MigrationReport(settings);
        for (UntranslatedClient client : all()) {
            urls.stream()
                    .filter(url -> url.startsWith(client.scheme()))
                    .findFirst()
                    .ifPresent(url -> {
                        client.reportKeys(settings, url, report);
                        client.checkPod(environment, url, report);
                    });
        }
        return report;
    }

    abstract String scheme();

    /** Returns the folders of the starter's discovery classes, whose names differ between versions. */
    abstract List<String> starterPackages();

    /** Returns the settings that disable the old client, or a part of it. */
    abstract List<LostSetting> switches();

    /** Returns the other settings that cause a warning. */
    abstract List<LostSetting> lostSettings();

    /** Returns the keys that {@link #checkUrl} compares with the URL. */
    abstract List<String> urlKeys();

    /** Returns the keys that do not affect traffic, startup, deployments or security. */
    abstract List<String> harmlessKeys();

    abstract void checkUrl(OldSettings settings, String url, MigrationReport report);

    /** Reports the settings that had an effect only inside a Kubernetes cluster. */
    void checkPod(ConfigurableEnvironment environment, String url, MigrationReport report) {}

    /** Passes the keys that affect whether, where or how {@code instance} is registered to {@code check}. */
    void checkLeftoverKeys(LeftoverKeyCheck check, ServiceInstance instance) {}

    /** Returns the keys that can cause a warning or an error. */
    final List<String> reportedKeys() {
        Stream<LostSetting> settings = Stream.concat(switches().stream(), lostSettings().stream());
        return Stream.concat(settings.map(LostSetting::key), urlKeys().stream()).toList();
    }

    final boolean isKnown(String key) {
        return MigrationReport.isListed(key, reportedKeys()) || MigrationReport.isListed(key, harmlessKeys());
    }

    /** Returns whether the old starter is still on the class path. */
    final boolean hasStarter() {
        return starterPackages().stream().anyMatch(folder -> new ClassPathResource(folder).exists());
    }

    private void reportKeys(OldSettings settings, String url, MigrationReport report) {
        checkUrl(settings, url, report);
        for (LostSetting setting : lostSettings()) {
            if (setting.parameter() == null || !hasParameter(url, setting.parameter())) {
                report.warnAbout(setting);
            }
        }
        // A starter that is still present needs its switches, or it would register and discover alongside Rollcall.
        if (!hasStarter()) {
            switches().forEach(report::warnAbout);
            settings.keysBelow("spring.cloud." + scheme() + ".discovery")
                    .filter(key -> !isKnown(key))
                    .forEach(key -> report.warnAboutKey(key, "See docs/guides/migrating-kubernetes-zookeeper.md."));
        }
    }

    static boolean hasParameter(String url, String name) {
        return url.matches(".*[?&]" + name + "=[^&].*");
    }

    @Override
    public final String toString() {
        return scheme();
    }
}
