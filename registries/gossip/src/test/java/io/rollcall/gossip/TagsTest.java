package io.rollcall.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.model.ServiceInstance;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TagsTest {
    private static final InetSocketAddress ADDRESS = new InetSocketAddress("127.0.0.1", 7946);
    private static final Member MEMBER =
            Member.alive(new Messages.Alive(1, "n", ADDRESS, new byte[0], Messages.Alive.VERSIONS), 0);

    private static ServiceInstance.Builder orders() {
        return ServiceInstance.named("orders").id("o-1").host("127.0.0.1").port(8080);
    }

    private static Map<String, String> tagsOf(ServiceInstance instance) {
        return Tags.read(Tags.write(List.of(instance), ADDRESS));
    }

    @ParameterizedTest
    @CsvSource({"build, 1.4.2", "build, v1.4.2-rc1", "segment, retail", "ap, east", "role, node", "role, consul"})
    void hidesMetadataThatConsulWouldRead(String key, String value) {
        ServiceInstance instance =
                orders().metadata(key, value).metadata("_build", "own").build();

        Map<String, String> tags = tagsOf(instance);

        assertThat(tags).doesNotContainKeys(key, "id").containsEntry("port", "8080");
        assertThat(Tags.toInstance(Tags.unescape(tags), MEMBER))
                .usingRecursiveComparison()
                .isEqualTo(instance);
        assertThat(Tags.unescape(tags)).as("needs no fetch").doesNotContainKey("details");
        assertThat(tags)
                .as("makes members of the first release fetch the instance")
                .containsEntry("details", DetailsFetcher.revision(List.of(instance)));
    }

    @Test
    void keepsTagsThatConsulIgnores() {
        Map<String, String> metadata = Map.of("build", "b17", "role", "web", "_build", "own");
        ServiceInstance instance = orders().metadata(metadata).build();

        Map<String, String> tags = tagsOf(instance);

        assertThat(tags)
                .containsAllEntriesOf(metadata)
                .containsEntry("id", "o-1")
                .doesNotContainKey("details");
        assertThat(Tags.toInstance(Tags.unescape(tags), MEMBER).metadata()).isEqualTo(metadata);
    }

    @Test
    void readsConsulsTagsFromSerfAgentsAndFirstRelease() {
        Map<String, String> tags = Map.of("service", "orders", "port", "8080", "id", "o-1", "build", "1.4.2");

        assertThat(Tags.toInstance(Tags.unescape(tags), MEMBER))
                .usingRecursiveComparison()
                .isEqualTo(orders().metadata("build", "1.4.2").build());
    }
}
