package io.rollcall.spring.internal.config;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/** Finds the properties that differ between two property records. Reports only names, because values may be secret. */
public final class PropertyDiff {
    private PropertyDiff() {}

    /**
     * Returns the names of the properties whose values differ.
     *
     * @param prefix the property prefix of the two records
     */
    public static List<String> between(Record before, Record after, String prefix) {
        List<String> names = new ArrayList<>();
        for (RecordComponent component : before.getClass().getRecordComponents()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            Object one = value(component, before);
            Object other = value(component, after);
            if (one instanceof Record part && other instanceof Record otherPart) {
                names.addAll(between(part, otherPart, name));
            } else if (!Objects.equals(one, other)) {
                names.add(name);
            }
        }
        return names;
    }

    static @Nullable Object value(RecordComponent component, Record of) {
        try {
            return component.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(component + " cannot be read", e);
        }
    }
}
