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
            Object oldValue = readComponent(component, before);
            Object newValue = readComponent(component, after);
            if (oldValue instanceof Record oldRecord && newValue instanceof Record newRecord) {
                names.addAll(between(oldRecord, newRecord, name));
            } else if (!Objects.equals(oldValue, newValue)) {
                names.add(name);
            }
        }
        return names;
    }

    static @Nullable Object readComponent(RecordComponent component, Record owner) {
        try {
            return component.getAccessor().invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(component + " cannot be read", e);
        }
    }
}
