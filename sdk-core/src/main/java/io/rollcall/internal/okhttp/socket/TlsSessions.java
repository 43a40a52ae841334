package io.rollcall.internal.okhttp.socket;

import io.rollcall.internal.call.shared.ServiceTls;
import io.rollcall.internal.failure.ConnectErrors;
import io.rollcall.loadbalancer.InternalLoadBalancer;
import io.rollcall.loadbalancer.Selection;
import java.io.IOException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The TLS sessions of one instance, if the caller's certificates come from PEM files. Java finds a session by the
 * server's name and port, which the instances of a service share. This object is stored in the
 * {@linkplain InternalLoadBalancer#memory load balancer's state} for the instance. This class is thread-safe.
 */
public final class TlsSessions {
    private final @Nullable SSLSocketFactory resumingFactory;
    private volatile boolean isResumptionRejected;

    private TlsSessions(ServiceTls.@Nullable Certificates certificates) {
        this.resumingFactory = certificates == null ? null : certificates.tls().newResumingSocketFactory();
    }

    public static TlsSessions of(Selection selection, ServiceTls tls) {
        return InternalLoadBalancer.memory(selection, TlsSessions.class, () -> new TlsSessions(tls.certificates()));
    }

    SSLSocketFactory socketFactory(ServiceTls.Certificates certificates) {
        return resumingFactory == null || isResumptionRejected ? certificates.socketFactory() : resumingFactory;
    }

    /**
     * Stops resuming sessions if that may have caused {@code failure}, and returns whether it may have. An OpenSSL
     * server that asks for client certificates, but has set no session id context, aborts each resumption.
     */
    public boolean stopResumingAfter(IOException failure) {
        boolean isRejection = resumingFactory != null
                && ConnectErrors.causes(failure)
                        .anyMatch(e -> e instanceof SSLException
                                && String.valueOf(e.getMessage()).contains("internal_error"));
        if (isRejection) {
            isResumptionRejected = true;
        }
        return isRejection;
    }
}
