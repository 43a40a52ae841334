/** Tests of bulkheads, probes and the drain of outgoing calls. */
@NullMarked
package io.rollcall.internal.call.shared;

import org.jspecify.annotations.NullMarked;
