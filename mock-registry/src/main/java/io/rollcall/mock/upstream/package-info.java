/** Stub HTTP servers for load balancing tests. Start with {@link io.rollcall.mock.upstream.Upstream}. */
@NullMarked
package io.rollcall.mock.upstream;

import org.jspecify.annotations.NullMarked;
