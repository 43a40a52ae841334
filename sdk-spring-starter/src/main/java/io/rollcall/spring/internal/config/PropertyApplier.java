package io.rollcall.spring.internal.config;

import io.rollcall.spring.InvalidSettingException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes a property value to an SDK setter and adds the property name to any validation error. */
public final class PropertyApplier {
    private PropertyApplier() {}

    /** Passes {@code value} to {@code setter}. Does nothing if the value is null. */
    public static <T> void apply(String property, @Nullable T value, Consumer<? super T> setter) {
        if (value == null) {
            return;
        }
        try {
            setter.accept(value);
        } catch (IllegalArgumentException e) {
            throw invalidSetting(property, e);
        }
    }

    /** Converts a validation error of the SDK, {@code name: value (expected: rule)}, to an error for a property. */
    public static InvalidSettingException invalidSetting(String property, IllegalArgumentException cause) {
        return invalidSetting(property, cause, "Correct " + property + ".");
    }

    /** Converts a validation error of the SDK, adding custom instructions for fixing the problem. */
    public static InvalidSettingException invalidSetting(
            String property, IllegalArgumentException cause, String nextStep) {
        String message = String.valueOf(cause.getMessage());
        int colon = message.indexOf(": ");
        InvalidSettingException exception =
                new InvalidSettingException(property, colon < 0 ? message : message.substring(colon + 2), nextStep);
        exception.initCause(cause);
        return exception;
    }
}
