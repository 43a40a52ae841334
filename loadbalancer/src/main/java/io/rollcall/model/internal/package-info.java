/** Validates the arguments of builders. */
@NullMarked
package io.rollcall.model.internal;

import org.jspecify.annotations.NullMarked;
