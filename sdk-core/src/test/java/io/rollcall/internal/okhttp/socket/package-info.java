/** Tests of the connections to instances. */
@NullMarked
package io.rollcall.internal.okhttp.socket;

import org.jspecify.annotations.NullMarked;
