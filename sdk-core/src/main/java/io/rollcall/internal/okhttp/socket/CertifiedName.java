package io.rollcall.internal.okhttp.socket;

import io.rollcall.internal.call.shared.ServiceTls;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import okhttp3.ConnectionSpec;
import okhttp3.OkHttpClient;

/** Creates the hostname verifiers that check an instance's certificate against another name than the URL's host. */
final class CertifiedName {
    /** OkHttp's default verifier, which only a client exposes. A cleartext client does not load the trust store. */
    static final HostnameVerifier DEFAULT_VERIFIER = new OkHttpClient.Builder()
            .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
            .build()
            .hostnameVerifier();

    /** The type of a URI among the subject alternative names (RFC 5280, section 4.2.1.6). */
    private static final Integer URI_NAME_TYPE = 6;

    private CertifiedName() {}

    /** Returns a verifier for the DNS name or SPIFFE ID that the caller expects from {@code service}. */
    static HostnameVerifier forExpectedName(String service, String name) {
        return ServiceTls.isSpiffeId(name) ? new SpiffeId(service, name) : new DnsName(service, name, DEFAULT_VERIFIER);
    }

    /** Returns a verifier that makes {@code delegate} check the DNS name {@code name} instead of {@code service}. */
    static HostnameVerifier of(String service, String name, HostnameVerifier delegate) {
        return new DnsName(service, name, delegate);
    }

    // OkHttp reuses a connection only for calls with equal verifiers. The verifiers are records, so calls that expect
    // the same name share connections, and calls that expect different names never do.

    private record DnsName(String service, String name, HostnameVerifier delegate) implements HostnameVerifier {
        @Override
        public boolean verify(String hostname, SSLSession session) {
            return delegate.verify(hostname.equals(service) ? name : hostname, session);
        }
    }

    private record SpiffeId(String service, String id) implements HostnameVerifier {
        @Override
        public boolean verify(String hostname, SSLSession session) {
            return hostname.equals(service)
                    ? uriNames(session).equals(List.of(id))
                    : DEFAULT_VERIFIER.verify(hostname, session);
        }
    }

    private static List<?> uriNames(SSLSession session) {
        try {
            Collection<List<?>> names =
                    ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> URI_NAME_TYPE.equals(name.get(0)))
                            .map(name -> name.get(1))
                            .toList();
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return List.of(); // Without a readable name, the verification fails.
        }
    }
}
