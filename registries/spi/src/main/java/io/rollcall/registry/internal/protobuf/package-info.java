/** A minimal Protocol Buffers decoder, which avoids a dependency on the protobuf library. See {@code Field}. */
@NullMarked
package io.rollcall.registry.internal.protobuf;

import org.jspecify.annotations.NullMarked;
