package io.rollcall.event;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.Nullable;

/**
 * Signals that Rollcall ignored registry entries that are invalid or outside the allowed networks.
 *
 * @param service the name of the service, or null if the entries were in the list of service names
 * @param count the number of ignored entries in one response
 * @since 0.1
 */
@Experimental
public record InvalidEntriesEvent(@Nullable String service, int count) {}
