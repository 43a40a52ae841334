package com.example;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.rollcall.mock.MockRegistry;
import java.util.Map;

/** Starts the test registry, and sets each {@link MockRegistry} field of a test. */
public class RegistryResource implements QuarkusTestResourceLifecycleManager {
    private MockRegistry registry;

    @Override
    public Map<String, String> start() {
        registry = MockRegistry.start();
        return Map.of("rollcall.registry", registry.uri().toString());
    }

    @Override
    public void inject(TestInjector injector) {
        var fields = new TestInjector.MatchesType(MockRegistry.class);
        injector.injectIntoFields(registry, fields);
    }

    @Override
    public void stop() {
        registry.close();
    }
}
