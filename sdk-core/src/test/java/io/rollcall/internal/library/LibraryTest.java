package io.rollcall.internal.library;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LibraryTest {

    @ParameterizedTest
    @EnumSource
    void suggestedVersionsMatchBuild(Library library) {
        assertThat(library.bom)
                .endsWith(
                        "-bom:" + Library.findJar(library.markerClasses.get(0)).version());
    }

    @ParameterizedTest
    @EnumSource
    void jarsAreNamedWithTheirPath(Library library) {
        assertThat(library.markerClasses)
                .map(Library::findJar)
                .allSatisfy(jar -> assertThat(jar.location()).startsWith("/").endsWith(jar.version() + ".jar"));
    }
}
