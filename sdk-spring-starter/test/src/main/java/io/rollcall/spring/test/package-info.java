/** A mock registry for Spring tests. Start with {@link io.rollcall.spring.test.AutoConfigureMockRegistry}. */
@NullMarked
package io.rollcall.spring.test;

import org.jspecify.annotations.NullMarked;
