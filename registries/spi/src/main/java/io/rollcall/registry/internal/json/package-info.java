/** Reads untrusted bytes, JSON and YAML with size limits. Start with {@code Json}. */
@NullMarked
package io.rollcall.registry.internal.json;

import org.jspecify.annotations.NullMarked;
