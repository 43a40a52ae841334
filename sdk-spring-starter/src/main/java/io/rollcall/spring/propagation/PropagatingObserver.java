package io.rollcall.spring.propagation;

import io.rollcall.call.CallObserver;
import io.rollcall.call.ObservedCall;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;

/**
 * Adds the propagated headers to requests from Rollcall's built-in HTTP client. The integrations for Spring's clients
 * add the headers themselves. This class is stateless.
 */
final class PropagatingObserver implements CallObserver {

    @Override
    public Caller caller() {
        PropagatedHeaders propagatedHeaders = PropagatedHeaders.current();
        return (service, request, headers) -> {
            if (headers != null) {
                propagatedHeaders.addTo(name -> request.context().attribute(name) != null, headers);
            }
            return ObservedCall.IGNORED;
        };
    }
}
