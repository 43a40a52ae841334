/**
 * Breaks each shared architecture rule on purpose. The rules exempt {@code io.rollcall.testing}, so the fixtures need a
 * separate package.
 */
@NullMarked
package io.rollcall.violations;

import org.jspecify.annotations.NullMarked;
