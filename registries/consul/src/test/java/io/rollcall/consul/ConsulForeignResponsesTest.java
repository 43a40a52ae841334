package io.rollcall.consul;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;

/** Tests responses from a server that is not Consul. */
@Tag("extended")
class ConsulForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("consul://" + authority);
    }
}
