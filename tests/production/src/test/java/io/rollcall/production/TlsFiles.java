package io.rollcall.production;

import java.nio.file.Path;
import okhttp3.tls.HeldCertificate;

/** The PEM files of a registry on loopback, and of the private authority that has signed its certificate. */
record TlsFiles(Path authority, Path certificate, Path key) {
    static TlsFiles createIn(Path folder) {
        HeldCertificate authority =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate server = new HeldCertificate.Builder()
                .addSubjectAlternativeName("127.0.0.1")
                .signedBy(authority)
                .build();
        return new TlsFiles(
                TextFiles.write(folder.resolve("ca.pem"), authority.certificatePem()),
                TextFiles.write(folder.resolve("registry.pem"), server.certificatePem()),
                TextFiles.write(folder.resolve("registry-key.pem"), server.privateKeyPkcs8Pem()));
    }
}
