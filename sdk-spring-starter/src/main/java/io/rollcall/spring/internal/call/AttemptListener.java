package io.rollcall.spring.internal.call;

import io.rollcall.model.ServiceInstance;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * A listener for the attempts of a call. Rollcall uses this listener to invoke Spring Cloud's load balancer lifecycle
 * beans.
 */
public interface AttemptListener {
    /** A listener that does nothing. */
    AttemptListener NONE = new AttemptListener() {};

    /**
     * Called when an attempt starts.
     *
     * @param previousInstance the instance of the previous attempt, or null for the first attempt
     * @return the listener for the remaining events of this attempt
     */
    default AttemptListener onStart(SpringRequest request, @Nullable ServiceInstance previousInstance) {
        return this;
    }

    /** Called if no instance is available. */
    default void onNoInstance() {}

    /** Called when an instance has been selected for the attempt. */
    default void onSelected(ServiceInstance instance) {}

    /** Called when the response headers arrive. */
    default void onResponse(int status, HttpHeaders headers) {}

    /** Called if the attempt fails or is cancelled before the response headers arrive. */
    default void onFailure(Throwable cause) {}
}
