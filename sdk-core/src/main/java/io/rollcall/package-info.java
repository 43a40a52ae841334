/**
 * The entry point for service registration, discovery and client-side load balancing. Start with
 * {@link io.rollcall.Rollcall}, and see {@link io.rollcall.RollcallBuilder} for all settings.
 */
@NullMarked
package io.rollcall;

import org.jspecify.annotations.NullMarked;
