package io.rollcall.registry;

import io.rollcall.model.Experimental;
import java.time.Duration;

/**
 * A view from a snapshot file, or from a backend's copy of the registry. This class is immutable.
 *
 * @param view the view as the registry reported it
 * @param age the time since the view was stored, which is never negative
 * @since 0.1
 */
@Experimental
public record StoredView(ServiceView view, Duration age) {}
