/** Pushes changes to subscribers as server-sent events, with bounded memory. Start with {@code PushHub}. */
@NullMarked
package io.rollcall.mock.internal.push;

import org.jspecify.annotations.NullMarked;
