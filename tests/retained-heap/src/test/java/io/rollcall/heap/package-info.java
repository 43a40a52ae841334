/** Measures the heap that callers keep for departed instances. Start with {@code DepartedInstancesTest}. */
@NullMarked
package io.rollcall.heap;

import org.jspecify.annotations.NullMarked;
