package io.rollcall.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/** Keeps the test applications on Tomcat. Jetty's server is on the class path only for the tests that start it. */
public final class WithoutJettyServer implements AutoConfigurationImportFilter {
    @Override
    public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            matches[i] = classes[i] == null || !classes[i].startsWith("org.springframework.boot.jetty.");
        }
        return matches;
    }
}
