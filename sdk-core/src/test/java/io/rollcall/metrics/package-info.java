/** Tests the meters through the public API. */
@NullMarked
package io.rollcall.metrics;

import org.jspecify.annotations.NullMarked;
