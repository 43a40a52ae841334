package io.rollcall.model;

/**
 * A registry entry that Rollcall ignores. An entry is ignored if it is invalid, if its address is not allowed, or if
 * another entry with the same address takes precedence.
 *
 * @param id the entry's id in the registry, truncated and without control characters. The id may be empty.
 * @param reason a printable reason in the form {@code name: value (expected: rule)}
 * @since 0.1
 */
public record InvalidEntry(String id, String reason) {}
