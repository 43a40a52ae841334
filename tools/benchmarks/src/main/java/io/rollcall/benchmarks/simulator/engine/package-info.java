/** The simulation engine, with virtual time, servers, clients and traffic. Start with {@code Cluster}. */
@NullMarked
package io.rollcall.benchmarks.simulator.engine;

import org.jspecify.annotations.NullMarked;
