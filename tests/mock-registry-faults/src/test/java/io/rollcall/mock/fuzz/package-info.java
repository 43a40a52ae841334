/** Fuzz tests that generate malicious requests from a seed and send them on real sockets. */
@NullMarked
package io.rollcall.mock.fuzz;

import org.jspecify.annotations.NullMarked;
