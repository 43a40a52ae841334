/** Classifies TLS failures of registries and services. See {@code CertificateErrors}. */
@NullMarked
package io.rollcall.registry.internal.tls;

import org.jspecify.annotations.NullMarked;
