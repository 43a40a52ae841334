/** The timer that limits how long a caller waits, both for a lookup and for a response. */
@NullMarked
package io.rollcall.internal.timer;

import org.jspecify.annotations.NullMarked;
