/** Records the requests that a registry receives. Start with {@code RequestJournal}. */
@NullMarked
package io.rollcall.mock.internal.journal;

import org.jspecify.annotations.NullMarked;
