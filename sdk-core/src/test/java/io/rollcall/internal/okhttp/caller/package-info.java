/** Tests of timeouts, deadlines and queued calls. */
@NullMarked
package io.rollcall.internal.okhttp.caller;

import org.jspecify.annotations.NullMarked;
