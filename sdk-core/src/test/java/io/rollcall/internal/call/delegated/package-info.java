/** Tests of calls through the application's own client. */
@NullMarked
package io.rollcall.internal.call.delegated;

import org.jspecify.annotations.NullMarked;
