/**
 * Stores the registered instances with their leases, revisions and snapshots. This package does not depend on HTTP or
 * JSON. Start with {@code InstanceStore}.
 */
@NullMarked
package io.rollcall.mock.internal.store;

import org.jspecify.annotations.NullMarked;
