/** Output formatting, logging and signal handling that all commands share. Start with {@code Output}. */
@NullMarked
package io.rollcall.cli.terminal;

import org.jspecify.annotations.NullMarked;
