package io.rollcall.internal.registry.http;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Tests what happens if a different server responds at the registry's address. */
class HttpForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("http://" + authority);
    }
}
