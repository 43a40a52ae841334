package io.rollcall.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.LoadBalancer;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.testing.Linkage;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This test also runs with library versions other than those that the SDK is compiled against. */
class LinkageTest {

    @ParameterizedTest
    @ValueSource(classes = {Rollcall.class, RegistryBackend.class, LoadBalancer.class})
    @Tag("extended")
    void everyReferencedLibraryMemberExists(Class<?> moduleClass) throws URISyntaxException {
        Path classes = Path.of(
                moduleClass.getProtectionDomain().getCodeSource().getLocation().toURI());

        assertThat(new Linkage(getClass().getClassLoader()).missingIn(classes)).isEmpty();
    }
}
