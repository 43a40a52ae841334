package io.rollcall.spring.internal.migration;

import org.jspecify.annotations.Nullable;

/**
 * An old key whose effect Rollcall does not take over. The key causes a warning, but does not fail startup.
 *
 * @param valueRegex matches the values that had an effect, ignoring case
 * @param replacement the property that makes the warning unnecessary, or null
 * @param advice what changes, and what the user can do
 */
record LostSetting(String key, String valueRegex, @Nullable String replacement, String advice) {
    static final String ANY_VALUE = ".*";

    LostSetting(String key, String valueRegex, String advice) {
        this(key, valueRegex, null, advice);
    }

    boolean appliesTo(OldSettings settings) {
        return settings.isSet(key)
                && settings.getString(key, "").strip().matches("(?i)" + valueRegex)
                && (replacement == null || !settings.isSet(replacement));
    }
}
