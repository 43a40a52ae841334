package io.rollcall.internal.call;

import io.rollcall.internal.SdkRuntime;
import java.util.concurrent.Executor;

/**
 * The state that all calls of one {@link io.rollcall.Rollcall} share.
 *
 * @param runtime the clock, randomness and threads
 * @param background runs blocking tasks
 * @param config what users configure
 * @param probes how unreachable instances are probed
 * @param openResponses the responses whose body is not complete
 * @param outgoing the calls that run now
 * @param bulkheads limit the concurrent calls to each service
 */
public record CallEnvironment(
        SdkRuntime runtime,
        Executor background,
        CallConfig config,
        Probes probes,
        OpenResponses openResponses,
        OutgoingCalls outgoing,
        Bulkheads bulkheads) {
    /** The state before the first call. */
    public static CallEnvironment of(SdkRuntime runtime, Executor background, CallConfig config) {
        OpenResponses responses = new OpenResponses();
        return new CallEnvironment(
                runtime,
                background,
                config,
                new Probes(config.networks()),
                responses,
                new OutgoingCalls(responses),
                new Bulkheads(runtime.time()));
    }
}
