/**
 * AssertJ assertions on the instances and recorded requests of a mock registry. Start with
 * {@link io.rollcall.mock.assertj.RegistryAssertions}.
 */
@NullMarked
package io.rollcall.mock.assertj;

import org.jspecify.annotations.NullMarked;
