package io.rollcall.testing;

import io.rollcall.model.InstanceStatus;
import io.rollcall.model.ServiceInstance;
import java.io.IOException;
import java.io.InputStream;

/**
 * Describes the test resources that the first release wrote. Every later release must read them whole, so never change
 * or regenerate those resources.
 */
public final class StoredData {
    /** The stored instance, in which no field has its default value. */
    public static final ServiceInstance INSTANCE = ServiceInstance.named("orders")
            .id("o-1")
            .host("127.0.0.7")
            .port(8443)
            .secure(true)
            .status(InstanceStatus.DRAINING)
            .generation(1_700_000_000_123L)
            .registeredAt(1_700_000_000_456L)
            .version("1.4.0+build.7")
            .env("prod")
            .zone("eu-1a")
            .weight(250)
            .port("grpc", 9090)
            .metadata("team", "Zoë & 支付")
            .build();

    private StoredData() {}

    public static byte[] read(String resource) throws IOException {
        try (InputStream content = ClassLoader.getSystemResourceAsStream(resource)) {
            return content.readAllBytes();
        }
    }
}
