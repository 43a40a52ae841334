/** An in-memory registry server for tests and local development. Start with {@link io.rollcall.mock.MockRegistry}. */
@NullMarked
package io.rollcall.mock;

import org.jspecify.annotations.NullMarked;
