package io.rollcall.benchmarks.simulator.random;

/**
 * The work that a simulated call asks for. Times are in seconds.
 *
 * @param caller the number of the caller
 * @param status the status with which a healthy instance responds
 * @param pollTime how long the instance holds the request, or 0 if the call is not a long poll
 */
record Call(int caller, int status, double serviceTime, double pollTime) {}
