package io.rollcall.eureka;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;

/** Tests responses from a server that is not Eureka. */
@Tag("extended")
class EurekaForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("eureka://" + authority);
    }
}
