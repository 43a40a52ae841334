package io.rollcall.grpc.internal;

import io.grpc.Attributes;
import io.grpc.ClientTransportFilter;
import io.grpc.Grpc;
import io.rollcall.Rollcall;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once per service if a channel connects without TLS, although the application requires TLS for the service. A
 * channel builder does not reveal its credentials, so this filter checks each new connection. Thread-safe.
 */
public final class PlaintextWarning extends ClientTransportFilter {
    private static final Logger LOG = LoggerFactory.getLogger(PlaintextWarning.class);

    /** All channels share this map, because an application may create many channels to one service. */
    private static final Map<Rollcall, Set<String>> WARNED_SERVICES = new WeakHashMap<>();

    private final Rollcall rollcall;
    private final CallInterceptor interceptor;

    /** Creates a filter for the channel that has the given interceptor. */
    public PlaintextWarning(Rollcall rollcall, CallInterceptor interceptor) {
        this.rollcall = rollcall;
        this.interceptor = interceptor;
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        String service = interceptor.service();
        boolean usesTls = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
        if (!usesTls && service != null && rollcall.requiresTls(service) && markAsWarned(service)) {
            LOG.warn(
                    "A gRPC channel to {} does not use TLS, although secureServices or expectedTlsName covers that"
                            + " service. These settings do not enable TLS for gRPC. Next: give the channel TLS credentials"
                            + " instead of using plaintext.",
                    service);
        }
        return attributes;
    }

    /** Returns false if the service was already marked. */
    private boolean markAsWarned(String service) {
        synchronized (WARNED_SERVICES) {
            return WARNED_SERVICES
                    .computeIfAbsent(rollcall, key -> new HashSet<>())
                    .add(service);
        }
    }
}
