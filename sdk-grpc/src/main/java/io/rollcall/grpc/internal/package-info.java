/**
 * The name resolver and load balancer for grpc-java. {@link io.rollcall.grpc.internal.ServiceResolver} provides the
 * instances, {@link io.rollcall.grpc.internal.InstanceBalancer} connects to them, and
 * {@link io.rollcall.grpc.internal.InstancePicker} picks an instance for each call.
 */
@NullMarked
package io.rollcall.grpc.internal;

import org.jspecify.annotations.NullMarked;
