/**
 * The Kubernetes backend. It discovers instances by listing and watching EndpointSlices. Start with
 * {@code KubernetesRegistry}. {@code Cluster} finds the API server, and {@code SliceReader} converts endpoints to
 * instances.
 */
@NullMarked
package io.rollcall.kubernetes;

import org.jspecify.annotations.NullMarked;
