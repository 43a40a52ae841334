/** Fault injection for testing registry clients. Start with {@link io.rollcall.mock.fault.Faults}. */
@NullMarked
package io.rollcall.mock.fault;

import org.jspecify.annotations.NullMarked;
