/** Balanced calls on real sockets. */
@NullMarked
package io.rollcall.internal.jdkclient;

import org.jspecify.annotations.NullMarked;
