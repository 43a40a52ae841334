package io.rollcall.grpc.internal;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.CompositeCallCredentials;
import io.grpc.Metadata;
import io.grpc.SecurityLevel;
import io.grpc.Status;
import java.util.concurrent.Executor;

/**
 * Fails a call before it is sent over a connection without encryption. Only call credentials get to see the security
 * level of a call's connection. Thread-safe.
 */
final class EncryptionCheck extends CallCredentials {
    private final String service;

    private EncryptionCheck(String service) {
        this.service = service;
    }

    /** Adds the check to {@code options}, before any credentials of the application. */
    static CallOptions addTo(CallOptions options, String service) {
        CallCredentials check = new EncryptionCheck(service);
        CallCredentials credentials = options.getCredentials();
        return options.withCallCredentials(
                credentials == null ? check : new CompositeCallCredentials(check, credentials));
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        if (request.getSecurityLevel() == SecurityLevel.PRIVACY_AND_INTEGRITY) {
            applier.apply(new Metadata());
        } else {
            applier.fail(Status.UNAUTHENTICATED.withDescription("The channel to " + service
                    + " uses plaintext, but secureServices (in Spring, rollcall.service-tls.secure-services) lists that"
                    + " service. Next: give the channel TLS credentials, or remove the service from the list."));
        }
    }
}
