/**
 * The endpoints of the registry: Rollcall's API, the emulated APIs, the metrics and the web UI. Start with
 * {@code RegistryHandler}.
 */
@NullMarked
package io.rollcall.mock.internal.routes;

import org.jspecify.annotations.NullMarked;
