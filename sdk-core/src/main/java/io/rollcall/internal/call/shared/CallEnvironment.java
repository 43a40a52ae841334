package io.rollcall.internal.call.shared;

import io.rollcall.internal.SdkRuntime;
import io.rollcall.internal.tcp.HostMonitor;
import java.util.concurrent.Executor;

/**
 * The state that all calls of one {@link io.rollcall.Rollcall} share.
 *
 * @param runtime provides the clock, random numbers and the scheduler
 * @param background runs blocking tasks
 * @param config the user's settings
 * @param probes the connection probes for unreachable instances
 * @param openResponses the responses whose body is incomplete
 * @param outgoingCalls the running calls
 * @param bulkheads the limits on concurrent calls to each service
 * @param hostMonitor detects vanished hosts for the built-in clients
 */
public record CallEnvironment(
        SdkRuntime runtime,
        Executor background,
        CallConfig config,
        Probes probes,
        OpenResponses openResponses,
        OutgoingCalls outgoingCalls,
        Bulkheads bulkheads,
        HostMonitor hostMonitor) {
    /** Creates the initial state. */
    public static CallEnvironment of(SdkRuntime runtime, Executor background, CallConfig config) {
        OpenResponses responses = new OpenResponses();
        return new CallEnvironment(
                runtime,
                background,
                config,
                new Probes(config.networks()),
                responses,
                new OutgoingCalls(responses),
                new Bulkheads(runtime.time()),
                new HostMonitor(runtime, background, config.tcpTable()));
    }
}
