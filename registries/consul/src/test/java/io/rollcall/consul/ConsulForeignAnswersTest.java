package io.rollcall.consul;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Tests responses from a server that is not Consul. */
class ConsulForeignAnswersTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("consul://" + authority);
    }
}
