package io.rollcall.eureka;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Tests responses from a server that is not Eureka. */
class EurekaForeignAnswersTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("eureka://" + authority);
    }
}
