/** Discovery and balancing for grpc-java: {@link io.rollcall.grpc.RollcallGrpc} builds the channels. */
@NullMarked
package io.rollcall.grpc;

import org.jspecify.annotations.NullMarked;
