/**
 * Lets a mock registry update the callers in its JVM before a test continues. {@code LocalCaller} is the only class.
 */
@NullMarked
package io.rollcall.internal.refresh;

import org.jspecify.annotations.NullMarked;
