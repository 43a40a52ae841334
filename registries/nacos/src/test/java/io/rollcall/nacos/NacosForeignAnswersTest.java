package io.rollcall.nacos;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Tests responses from a server that is not Nacos. */
class NacosForeignAnswersTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("nacos://" + authority);
    }
}
