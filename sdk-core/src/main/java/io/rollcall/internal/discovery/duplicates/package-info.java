/** Chooses one registry entry for each address that is listed more than once. Start with {@code DuplicateEntries}. */
@NullMarked
package io.rollcall.internal.discovery.duplicates;

import org.jspecify.annotations.NullMarked;
