/** Load shedding for servers. Start with {@link io.rollcall.server.LoadShedder}. */
@Experimental
@NullMarked
package io.rollcall.server;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
