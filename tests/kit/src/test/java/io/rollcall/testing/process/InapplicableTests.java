package io.rollcall.testing.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Leaves out the tests that {@code inapplicable-tests.txt} lists, so that {@code mvn verify} warns only about
 * unexpected skips. JUnit finds this class through {@code META-INF/services}.
 */
public final class InapplicableTests implements PostDiscoveryFilter {
    private final List<String> names;

    public InapplicableTests() throws IOException {
        try (InputStream in = InapplicableTests.class.getResourceAsStream("/inapplicable-tests.txt")) {
            names = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        boolean isListed = test.getSource().orElse(null) instanceof MethodSource method
                && names.contains(method.getClassName() + "#" + method.getMethodName());
        return FilterResult.includedIf(!isListed);
    }
}
