/** Tests of the detection of vanished hosts. */
@NullMarked
package io.rollcall.internal.tcp;

import org.jspecify.annotations.NullMarked;
