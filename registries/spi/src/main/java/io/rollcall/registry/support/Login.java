package io.rollcall.registry.support;

import io.rollcall.registry.security.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A user name and password, for registries that exchange them for a token. This class is immutable, and
 * {@link #toString()} omits the password.
 *
 * @param user the user name, which contains no colon
 * @param password the password
 * @since 0.1
 */
public record Login(String user, String password) {
    private static final String SCHEME = "Basic ";

    /**
     * Returns the current user name and password from {@code credentials}, or null for other kinds of credentials.
     *
     * @throws io.rollcall.registry.RegistryException of kind UNAUTHORIZED if the credentials are unavailable
     */
    public static @Nullable Login of(Credentials credentials) {
        Objects.requireNonNull(credentials, "credentials");
        String authorization =
                credentials.isBasic() ? RegistryFailures.readCredentials(credentials::authorization) : null;
        if (authorization == null) {
            return null;
        }
        byte[] pair = Base64.getDecoder().decode(authorization.substring(SCHEME.length()));
        String[] parts = new String(pair, StandardCharsets.UTF_8).split(":", 2);
        return new Login(parts[0], parts[1]);
    }

    @Override
    public String toString() {
        return "Login[" + user + "]";
    }
}
