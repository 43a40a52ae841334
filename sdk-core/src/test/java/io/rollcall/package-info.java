/** End-to-end tests of the Rollcall entry point. */
@NullMarked
package io.rollcall;

import org.jspecify.annotations.NullMarked;
