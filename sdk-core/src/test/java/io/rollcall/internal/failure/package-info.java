/** Tests of how the exceptions of clients are classified. */
@NullMarked
package io.rollcall.internal.failure;

import org.jspecify.annotations.NullMarked;
