package io.rollcall.etcd;

import io.rollcall.registry.test.ForeignResponsesContract;
import java.net.URI;

/** Tests responses from a server that is not etcd. */
class EtcdForeignResponsesTest extends ForeignResponsesContract {
    @Override
    protected URI uri(String authority) {
        return URI.create("etcd://" + authority);
    }
}
