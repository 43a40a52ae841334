/**
 * Service discovery and load balancing for grpc-java. Start with {@link io.rollcall.grpc.RollcallGrpc}, which creates
 * the channels.
 */
@NullMarked
package io.rollcall.grpc;

import org.jspecify.annotations.NullMarked;
