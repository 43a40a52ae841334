/** Tests of the call logic that all clients share. */
@NullMarked
package io.rollcall.internal.call;

import org.jspecify.annotations.NullMarked;
