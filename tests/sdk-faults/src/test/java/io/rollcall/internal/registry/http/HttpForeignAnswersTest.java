package io.rollcall.internal.registry.http;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Another server than the registry at its address. */
class HttpForeignAnswersTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("http://" + authority);
    }
}
