package io.rollcall.violations.internal.registry;

import io.rollcall.violations.Violations;
import okhttp3.OkHttpClient;

/** An internal type that creates its own HTTP clients, and forms a package cycle with {@link Violations}. */
public interface RegistryClient {
    Violations owner();

    default OkHttpClient.Builder createClient() {
        return new OkHttpClient().newBuilder();
    }
}
