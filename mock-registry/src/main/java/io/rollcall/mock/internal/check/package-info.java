/** Validates method arguments ({@code Require}) and limits client input ({@code ClientText}, {@code RegistryJson}). */
@NullMarked
package io.rollcall.mock.internal.check;

import org.jspecify.annotations.NullMarked;
