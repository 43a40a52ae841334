package io.rollcall.spring;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes a property value to an SDK setter and adds the property name to any validation error. */
final class Setting {
    private Setting() {}

    /** Passes {@code value} to {@code setter}. Does nothing if the value is null. */
    static <T> void apply(String property, @Nullable T value, Consumer<? super T> setter) {
        if (value == null) {
            return;
        }
        try {
            setter.accept(value);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(property, e);
        }
    }
}
