/** Load shedding for servers. Start with {@link io.rollcall.server.LoadShedder}. */
@NullMarked
package io.rollcall.server;

import org.jspecify.annotations.NullMarked;
