package io.rollcall.internal.discovery.disk;

import io.rollcall.registry.ServiceView;
import java.time.Duration;

/**
 * A view that an earlier run stored on disk.
 *
 * @param view the view as the registry reported it, without a validator
 * @param age the wall-clock time since the view was written, which is never negative
 */
public record StoredView(ServiceView view, Duration age) {}
