/** The commands of the {@code rollcall} tool, with one class per command. Start with {@code Main}. */
@NullMarked
package io.rollcall.cli;

import org.jspecify.annotations.NullMarked;
