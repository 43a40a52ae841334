/** Architecture rules that apply to every module. */
@NullMarked
package io.rollcall.testing.rules;

import org.jspecify.annotations.NullMarked;
