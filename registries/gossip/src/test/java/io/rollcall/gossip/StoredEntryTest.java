package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.StoredData;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** Reads the entry that the first release wrote. */
class StoredEntryTest {
    @Test
    void readsEveryField() throws IOException {
        byte[] tags = Base64.getMimeDecoder().decode(StoredData.read("stored-tags.base64"));
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", 7946);
        Member member = Member.alive(new Messages.Alive(1, "n", address, tags, Messages.Alive.VERSIONS), 0);

        ServiceInstance instance = Tags.toInstance(Tags.read(tags), member);

        assertThat(instance).usingRecursiveComparison().isEqualTo(StoredData.INSTANCE);
    }
}
