/** The registry of a site at the edge: it serves the site while the line to the other registry is cut. */
@NullMarked
package io.rollcall.relay;

import org.jspecify.annotations.NullMarked;
