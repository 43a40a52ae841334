/**
 * Service discovery and load balancing for grpc-java. Start with {@link io.rollcall.grpc.RollcallGrpc}, which creates
 * the channels.
 */
@Experimental
@NullMarked
package io.rollcall.grpc;

import io.rollcall.model.Experimental;
import org.jspecify.annotations.NullMarked;
