/** Tests of the balanced JDK client on real sockets. */
@NullMarked
package io.rollcall.internal.jdkclient;

import org.jspecify.annotations.NullMarked;
