/**
 * The discovery cache, which passes each new snapshot of a service to its load balancer. Watches update the cache, and
 * periodic fetches act as a safety net.
 *
 * <p>Start with {@code Discovery}, which holds one {@code CachedService} per service. {@code WatchFeed} maintains the
 * watch, and passes its events to each service's {@code ServiceUpdater}. {@code ResponseFilter} decides whether a
 * response counts, and {@code RefreshSchedule} decides when the next fetch is due. {@code LostInstances} protects
 * against registries that lose their data. {@code ProvisionalView} decides what to serve before the first response.
 *
 * <table>
 * <caption>What each event does. A "yes" in the last column also resets the age.</caption>
 * <tr><th>Event</th><th>Replaces the list</th><th>Postpones the next fetch</th></tr>
 * <tr><td>A fetch or a push has a newer list</td><td>yes</td><td>yes</td></tr>
 * <tr><td>A fetch, a push or a batch check has the current list</td><td>no</td><td>yes</td></tr>
 * <tr><td>A fetch or a batch check is outdated</td><td>no</td><td>by one interval, with the old age</td></tr>
 * <tr><td>A push is outdated</td><td>no</td><td>no</td></tr>
 * <tr><td>The watch confirms its list, which is the current list</td><td>no</td><td>yes</td></tr>
 * <tr><td>The watch confirms another list, sends a keep-alive or pauses</td><td>no</td><td>no</td></tr>
 * <tr><td>The watch ends or receives invalid data</td><td>no</td><td>no, a fetch is due soon</td></tr>
 * <tr><td>A fetch fails</td><td>no</td><td>no, it is retried with backoff</td></tr>
 * <tr><td>A batch check is slow or rejected</td><td>no</td><td>by up to half the TTL, with the old age</td></tr>
 * <tr><td>A snapshot file or a list of unknown age is used</td><td>until the registry responds</td><td>no</td></tr>
 * </table>
 */
@NullMarked
package io.rollcall.internal.discovery;

import org.jspecify.annotations.NullMarked;
