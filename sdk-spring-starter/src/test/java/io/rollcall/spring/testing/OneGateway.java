package io.rollcall.spring.testing;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Disables the auto-configuration of each gateway that {@code test.gateway} ({@code webflux} or {@code webmvc}) does
 * not select. These tests have both Spring Cloud gateways on the class path, but a real application has at most one.
 */
public final class OneGateway implements AutoConfigurationImportFilter, EnvironmentAware {
    private static final String GATEWAY_PACKAGE = "org.springframework.cloud.gateway.";
    private static final String MVC_PACKAGE = GATEWAY_PACKAGE + "server.mvc.";

    private String selectedGateway = "";

    @Override
    public void setEnvironment(Environment environment) {
        selectedGateway = environment.getProperty("test.gateway", "");
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            String name = classes[i];
            matches[i] = name == null
                    || !name.startsWith(GATEWAY_PACKAGE)
                    || selectedGateway.equals(name.startsWith(MVC_PACKAGE) ? "webmvc" : "webflux");
        }
        return matches;
    }
}
