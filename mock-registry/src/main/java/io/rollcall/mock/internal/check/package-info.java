/** Validates method arguments ({@code Require}) and sanitizes client input ({@code ClientText}). */
@NullMarked
package io.rollcall.mock.internal.check;

import org.jspecify.annotations.NullMarked;
