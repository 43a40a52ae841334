package io.rollcall.registry.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RegistryUrlTest {
    /** The registry name is used for files on disk, so two directories must not have the same name. */
    @Test
    void namesRegistryByPathIfUrlHasNoHost() {
        RegistryUrl.Form folder = new RegistryUrl.Form("a folder", "folder", 0, 0, Set.of("ttl"), false);

        RegistryUrl url = RegistryUrl.parse(URI.create("folder:/srv/instances/?ttl=3s"), folder);

        assertThat(url).hasToString("folder:/srv/instances");
        assertThat(url.base().getPath()).isEqualTo("/srv/instances/");
    }
}
