/** Checks that the libraries on the class path are compatible with Rollcall. Start with {@code Library}. */
@NullMarked
package io.rollcall.internal.library;

import org.jspecify.annotations.NullMarked;
