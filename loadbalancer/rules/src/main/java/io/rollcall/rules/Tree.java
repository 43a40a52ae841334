package io.rollcall.rules;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An immutable, untyped syntax tree of scalars, lists and mappings, with their source positions. */
sealed interface Tree {

    /** Returns the position at which this node starts. */
    Place place();

    /** A position in the source file. Lines and columns start at 1. Line 0 refers to the whole file. */
    record Place(int line, int column) {
        static final Place NONE = new Place(0, 0);
    }

    /**
     * A string, number, boolean or null.
     *
     * @param plain whether the scalar is unquoted, which is required for numbers, booleans and null
     */
    record Scalar(String text, boolean plain, Place place) implements Tree {
        boolean isNull() {
            return plain && (text.isEmpty() || text.equals("~") || text.equalsIgnoreCase("null"));
        }
    }

    /** A list of nodes. */
    record Sequence(List<Tree> items, Place place) implements Tree {}

    /** A mapping with its entries in source order, including duplicate keys. */
    record Mapping(List<Entry> entries, Place place) implements Tree {}

    record Entry(Scalar key, Tree value) {}

    /** Converts Java maps, collections and simple values to a tree without source positions. */
    static Tree of(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            List<Entry> entries = map.entrySet().stream()
                    .map(entry -> new Entry(toScalar(String.valueOf(entry.getKey())), of(entry.getValue())))
                    .toList();
            return new Mapping(entries, Place.NONE);
        }
        if (value instanceof Collection<?> items) {
            return new Sequence(items.stream().map(Tree::of).toList(), Place.NONE);
        }
        return value == null ? new Scalar("", true, Place.NONE) : toScalar(String.valueOf(value));
    }

    /**
     * Converts a configuration string to a scalar. The scalar can be read as a number or boolean, but never as null.
     */
    private static Scalar toScalar(String text) {
        boolean looksLikeNull = new Scalar(text, true, Place.NONE).isNull();
        return new Scalar(text, !looksLikeNull, Place.NONE);
    }
}
