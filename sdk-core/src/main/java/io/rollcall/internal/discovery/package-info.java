/**
 * The discovery cache, which passes each new snapshot of a service to its load balancer. Watches update the cache, and
 * periodic fetches act as a safety net.
 *
 * <p>Start with {@code Discovery}, which holds one {@code CachedService} per service. {@code WatchFeed} maintains the
 * watch, and {@code LostInstances} protects against registries that lose their data.
 */
@NullMarked
package io.rollcall.internal.discovery;

import org.jspecify.annotations.NullMarked;
