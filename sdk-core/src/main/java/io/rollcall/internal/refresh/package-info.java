/** Lets a test's registry update the callers in its own JVM before the test continues. */
@NullMarked
package io.rollcall.internal.refresh;

import org.jspecify.annotations.NullMarked;
