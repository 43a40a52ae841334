/** Checks that each emulated registry API gives the same responses and stores the same entries as the real server. */
@NullMarked
package io.rollcall.mock.dialects.real;

import org.jspecify.annotations.NullMarked;
