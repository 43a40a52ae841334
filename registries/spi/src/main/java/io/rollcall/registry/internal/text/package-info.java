/** Reads the small files that users write, such as tokens and keys. See {@code TextFile}. */
@NullMarked
package io.rollcall.registry.internal.text;

import org.jspecify.annotations.NullMarked;
