/**
 * Lets a mock registry update each {@code Rollcall} in the same JVM before a test continues. {@code LocalCaller} is the
 * only class.
 */
@NullMarked
package io.rollcall.internal.refresh;

import org.jspecify.annotations.NullMarked;
