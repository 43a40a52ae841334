/** Parses the load reports that instances send in response headers. {@code LoadMetrics} is the only class. */
@NullMarked
package io.rollcall.internal.load;

import org.jspecify.annotations.NullMarked;
