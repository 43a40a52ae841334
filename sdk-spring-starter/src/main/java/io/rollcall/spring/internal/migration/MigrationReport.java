package io.rollcall.spring.internal.migration;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.migration.OldClient.Treatment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the problems with an application's old settings, and reports them as a startup failure or in the log. A
 * report is filled by one thread, and is only read afterwards.
 */
public final class MigrationReport {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationReport.class);

    private record Unsupported(String key, String advice) {}

    private final OldSettings settings;
    private final List<Unsupported> unsupportedSettings = new ArrayList<>();
    private final List<LostSetting> lostSettings = new ArrayList<>();
    private final Map<Treatment, List<String>> keysByTreatment = new TreeMap<>();
    private @Nullable String lostHealthCheck;

    MigrationReport(OldSettings settings) {
        this.settings = settings;
    }

    /** Records how Rollcall treats each key of {@code client} that is set. */
    void classifyKeys(OldClient client) {
        Stream.concat(client.configuredKeys(settings).stream(), settings.keysBelow(InetUtilsSettings.PREFIX))
                .forEach(key -> keysByTreatment
                        .computeIfAbsent(
                                client.isUnreadEntry(key, settings) ? Treatment.UNKNOWN : client.treatment(key),
                                treatment -> new ArrayList<>())
                        .add(key));
    }

    /** Records the key of a health check that Rollcall does not take over. Null means that there is none. */
    void setLostHealthCheck(@Nullable String oldKey) {
        lostHealthCheck = oldKey;
    }

    /**
     * Marks {@code oldKey} as unsupported, which fails startup. Does nothing if the {@code replacement} property is
     * set.
     */
    void reject(String oldKey, @Nullable String replacement, String advice) {
        if (replacement == null || !settings.isSet(replacement)) {
            unsupportedSettings.add(new Unsupported(oldKey, advice));
        }
    }

    /** Marks {@code oldKey} as unsupported if it is set. See {@link #reject}. */
    void rejectIfSet(String oldKey, @Nullable String replacement, String advice) {
        if (settings.isSet(oldKey)) {
            reject(oldKey, replacement, advice);
        }
    }

    /**
     * Marks {@code oldKey} as unsupported, which fails startup. Use this method for properties that locate the registry
     * in a way that Rollcall does not support.
     */
    void rejectLookup(String oldKey, String serversKey) {
        // Advising rollcall.registry would drop all other old settings, such as the namespace and the credentials.
        reject(oldKey, null, "Remove the key, and list the servers in " + serversKey + ".");
    }

    /** Adds {@code setting} to the warning at startup if the application uses it. */
    void warnAbout(LostSetting setting) {
        if (setting.appliesTo(settings)) {
            lostSettings.add(setting);
        }
    }

    /** Adds {@code oldKey}, which may have any spelling, to the warning at startup. */
    void warnAboutKey(String oldKey, String advice) {
        lostSettings.add(new LostSetting(oldKey, LostSetting.ANY_VALUE, advice));
    }

    /**
     * Checks for unsupported settings and logs which old settings are used.
     *
     * @param ignoredKeys the unsupported keys that should not fail startup
     * @throws InvalidSettingException if an unsupported key is set and not ignored
     */
    void check(List<String> ignoredKeys) {
        List<Unsupported> fatalSettings = unsupportedSettings.stream()
                .filter(setting -> !isListed(setting.key(), ignoredKeys))
                .toList();
        if (!fatalSettings.isEmpty()) {
            throw unsupportedSettingsError(fatalSettings, ignoredKeys);
        }
        logLostSettings(ignoredKeys);
        if (settings.isSet(PropertyTranslation.REGISTRY)) {
            logUnusedKeys(ignoredKeys);
        } else if (!keysByTreatment.isEmpty()) {
            logTranslatedKeys();
            warnAboutLostHealthCheck(ignoredKeys);
        }
    }

    private void logTranslatedKeys() {
        LOG.info(
                "rollcall.registry is not set, so these old settings apply: {}. These have no effect: {}. See"
                        + " docs/reference/old-settings.md.",
                keys(Treatment.APPLIED),
                keys(Treatment.HARMLESS, Treatment.IGNORED, Treatment.UNSUPPORTED));
        if (keysByTreatment.containsKey(Treatment.UNKNOWN)) {
            LOG.warn(
                    "These old settings are unknown and have no effect: {}. Next: correct or remove them.",
                    keys(Treatment.UNKNOWN));
        }
    }

    private void logUnusedKeys(List<String> ignoredKeys) {
        List<String> unusedKeys = keys(Treatment.APPLIED).stream()
                .filter(key -> !isListed(key, ignoredKeys))
                .toList();
        if (!unusedKeys.isEmpty()) {
            LOG.warn(
                    "rollcall.registry is set, so these old settings have no effect on Rollcall: {}. Next: replace them with the"
                            + " rollcall.* properties in docs/reference/old-settings.md, or list them in"
                            + " rollcall.migration.ignore.",
                    unusedKeys);
        }
    }

    /** Returns one line for each setting that causes a warning. */
    String describeLostSettings(List<String> ignoredKeys) {
        return lostSettings.stream()
                .filter(setting -> !isListed(setting.key(), ignoredKeys))
                .map(setting -> "\n" + setting.key() + " has no effect. " + setting.advice())
                .collect(Collectors.joining());
    }

    private void logLostSettings(List<String> ignoredKeys) {
        String lines = describeLostSettings(ignoredKeys);
        if (!lines.isEmpty()) {
            LOG.warn(
                    "Rollcall ignores old settings that affected traffic. Next: follow the advice below, and then"
                            + " remove each key or add it to rollcall.migration.ignore.{}",
                    lines);
        }
    }

    /** Logs a warning if the old client's health check is gone, and the application has not replaced it. */
    void warnAboutLostHealthCheck(List<String> ignoredKeys) {
        if (lostHealthCheck != null
                && !isListed(lostHealthCheck, ignoredKeys)
                && !settings.isSet(PropertyTranslation.HEALTH_INDICATORS)
                && settings.getBoolean("spring.cloud.discovery.enabled", true)) {
            LOG.warn(
                    "The registry no longer checks this application's health endpoint, so the instance stays UP if a"
                            + " health indicator fails. Next: list the indicators that should stop its traffic in {} (* for"
                            + " all), or set {}=false. If a custom controller served the check, convert it to an"
                            + " indicator.",
                    PropertyTranslation.HEALTH_INDICATORS,
                    lostHealthCheck);
        }
    }

    /** Returns whether {@code key} equals an entry or is nested under an entry. */
    public static boolean isListed(String key, List<String> entries) {
        return entries.stream()
                .map(OldSettings::normalize)
                .anyMatch(
                        entry -> !entry.isEmpty() && OldSettings.normalize(key).startsWith(entry));
    }

    /** Returns the old keys that are set and have one of the given treatments. */
    List<String> keys(Treatment... treatments) {
        return Stream.of(treatments)
                .flatMap(treatment -> keysByTreatment.getOrDefault(treatment, List.of()).stream())
                .toList();
    }

    private static InvalidSettingException unsupportedSettingsError(
            List<Unsupported> fatalSettings, List<String> ignoredKeys) {
        String keys = Stream.concat(ignoredKeys.stream(), fatalSettings.stream().map(Unsupported::key))
                .collect(Collectors.joining(","));
        String otherProblems = fatalSettings.stream()
                .skip(1)
                .map(setting -> "\n" + setting.key() + ": not supported either. " + setting.advice())
                .collect(Collectors.joining());
        return new InvalidSettingException(
                fatalSettings.get(0).key(),
                "not supported by Rollcall, and ignoring it could change the registered address, the instances that"
                        + " are called, or security. " + fatalSettings.get(0).advice() + otherProblems,
                "Follow the advice above. To start without the effect of these settings, remove them or set"
                        + " rollcall.migration.ignore=" + keys + ".");
    }
}
