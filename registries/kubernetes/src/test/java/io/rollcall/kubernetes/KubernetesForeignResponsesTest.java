package io.rollcall.kubernetes;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;
import org.junit.jupiter.api.Tag;

/** Tests responses from a server that is not a Kubernetes API server. */
@Tag("extended")
class KubernetesForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("kubernetes://" + authority + "?namespace=shop");
    }
}
