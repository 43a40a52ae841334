package io.rollcall.production;

import java.nio.file.Path;

/** Reads the routes from docs/guides/routing.md, so that the tests have no copy of them. */
final class RoutingPage {
    static final String TEXT = TextFiles.read(Path.of("../../docs/guides/routing.md"));

    private RoutingPage() {}

    /** Returns the first YAML block after a match of {@code regex}. */
    static String findYamlBelow(String regex) {
        return ProductionPage.find(TEXT, regex + ".*?```yaml\n(.*?)```");
    }
}
