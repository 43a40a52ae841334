package io.rollcall.internal.okhttp.request;

import io.rollcall.model.ServiceInstance;

/**
 * The tag of a request that must go to one specific instance. Such a request is not balanced, retried or counted. The
 * allowed networks and the certificate check still apply.
 */
public record OnlyInstance(ServiceInstance instance) {}
