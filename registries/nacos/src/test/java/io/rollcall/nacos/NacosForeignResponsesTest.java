package io.rollcall.nacos;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;

/** Tests responses from a server that is not Nacos. */
@Tag("extended")
class NacosForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("nacos://" + authority);
    }
}
