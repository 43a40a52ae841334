/**
 * Authentication and TLS settings for connections to a registry. Start with
 * {@link io.rollcall.registry.security.Credentials} for tokens and passwords, and with
 * {@link io.rollcall.registry.security.Tls} for certificates.
 */
@NullMarked
package io.rollcall.registry.security;

import org.jspecify.annotations.NullMarked;
