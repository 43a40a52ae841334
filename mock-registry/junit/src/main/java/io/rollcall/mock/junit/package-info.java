/** Runs a mock registry in JUnit tests. Start with {@link io.rollcall.mock.junit.WithMockRegistry}. */
@NullMarked
package io.rollcall.mock.junit;

import org.jspecify.annotations.NullMarked;
