package io.rollcall.spring.internal.migration;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An old key whose effect Rollcall does not take over. The key causes a warning, but does not fail startup.
 *
 * @param valueRegex matches the values that had an effect, ignoring case
 * @param replacement the property that makes the warning unnecessary, or null
 * @param parameter the parameter of the registry's URL that makes the warning unnecessary, or null
 * @param advice what changes, and what the user can do
 */
record LostSetting(
        String key,
        String valueRegex,
        @Nullable String replacement,
        @Nullable String parameter,
        String advice) {
    static final String ANY_VALUE = ".*";

    LostSetting(String key, String valueRegex, String advice) {
        this(key, valueRegex, null, advice);
    }

    LostSetting(String key, String valueRegex, @Nullable String replacement, String advice) {
        this(key, valueRegex, replacement, null, advice);
    }

    static LostSetting replacedByProperty(String key, String valueRegex, String property) {
        return new LostSetting(key, valueRegex, property, "Set " + property + " instead.");
    }

    static LostSetting replacedByParameter(String key, String valueRegex, String parameter) {
        return new LostSetting(
                key,
                valueRegex,
                null,
                parameter,
                "Set the parameter \"" + parameter + "\" in the URL of rollcall.registry instead.");
    }

    /** Returns a copy that advises keeping the key for another part of the old starter. */
    LostSetting stillUsedBy(String feature) {
        String caveat = " If you use " + feature + ", also keep the key, which still applies there.";
        return new LostSetting(key, valueRegex, replacement, parameter, advice + caveat);
    }

    /** Returns a {@link #valueRegex} for all values except the old client's default. */
    static String anyValueExcept(String defaultValue) {
        return "(?!" + Pattern.quote(defaultValue) + "$).*";
    }

    boolean appliesTo(OldSettings settings) {
        return settings.isSet(key)
                && settings.getString(key, "").strip().matches("(?i)" + valueRegex)
                && (replacement == null || !settings.isSet(replacement));
    }
}
