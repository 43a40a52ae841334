/** End-to-end tests of the balanced OkHttp client on real sockets, and their fixtures. */
@NullMarked
package io.rollcall.internal.okhttp;

import org.jspecify.annotations.NullMarked;
