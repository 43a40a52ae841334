package io.rollcall.mock.internal.fault;

import io.rollcall.mock.fault.FaultEffect;
import java.time.Duration;

/**
 * A fault that was selected for one request.
 *
 * @param effect the effect on the request
 * @param delay the delay before the effect
 * @param fault the active fault that matched the request
 */
public record InjectedFault(FaultEffect effect, Duration delay, ActiveFault fault) {}
