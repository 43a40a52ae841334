/**
 * What grpc-java's channels call: {@link io.rollcall.grpc.internal.ServiceResolver} brings the instances,
 * {@link io.rollcall.grpc.internal.InstanceBalancer} connects to them, and
 * {@link io.rollcall.grpc.internal.InstancePicker} asks Rollcall for each call.
 */
@NullMarked
package io.rollcall.grpc.internal;

import org.jspecify.annotations.NullMarked;
