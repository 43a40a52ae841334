/** Persists registrations on disk. Start with {@code DataDirectory}. */
@NullMarked
package io.rollcall.mock.internal.data;

import org.jspecify.annotations.NullMarked;
