/** Tests each command against an in-process registry. */
@NullMarked
package io.rollcall.cli;

import org.jspecify.annotations.NullMarked;
