package com.example;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.rollcall.mock.MockRegistry;
import java.util.Map;

/** Starts the test registry before the application, and sets each {@link MockRegistry} field of a test. */
public class RegistryResource implements QuarkusTestResourceLifecycleManager {
    private MockRegistry registry;

    @Override
    public Map<String, String> start() {
        registry = MockRegistry.start();
        return Map.of("rollcall.registry", registry.uri().toString(), "quarkus.http.test-port", "0");
    }

    @Override
    public void inject(TestInjector injector) {
        injector.injectIntoFields(registry, new TestInjector.MatchesType(MockRegistry.class));
    }

    @Override
    public void stop() {
        registry.close();
    }
}
