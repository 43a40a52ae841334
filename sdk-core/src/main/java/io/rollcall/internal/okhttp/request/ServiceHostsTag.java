package io.rollcall.internal.okhttp.request;

import java.util.HashSet;
import java.util.Set;
import okhttp3.Request;

/**
 * A request tag with the hosts that a call has already addressed as services, although their URLs may look external. A
 * call to {@code http://orders.prod} thus stays with its service after an upgrade or a redirect to https. This record
 * is immutable.
 */
public record ServiceHostsTag(Set<String> hosts) {
    /** Returns {@code request} with its own host marked as a service name. */
    public static Request markHost(Request request) {
        String host = request.url().host();
        if (!ServiceHosts.mayBeExternal(host) || isHostMarked(request)) {
            return request;
        }
        ServiceHostsTag tag = request.tag(ServiceHostsTag.class);
        Set<String> hosts = new HashSet<>(tag == null ? Set.of() : tag.hosts);
        hosts.add(host);
        return request.newBuilder()
                .tag(ServiceHostsTag.class, new ServiceHostsTag(Set.copyOf(hosts)))
                .build();
    }

    static boolean isHostMarked(Request request) {
        ServiceHostsTag tag = request.tag(ServiceHostsTag.class);
        return tag != null && tag.hosts.contains(request.url().host());
    }
}
