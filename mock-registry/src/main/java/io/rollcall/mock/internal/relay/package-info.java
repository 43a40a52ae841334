/** The hooks through which a relay supplies instances to the registry, and reads its leases. */
@NullMarked
package io.rollcall.mock.internal.relay;

import org.jspecify.annotations.NullMarked;
