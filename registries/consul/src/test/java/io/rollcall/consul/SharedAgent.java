package io.rollcall.consul;

import io.rollcall.testing.process.ConsulAgent;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A static extension that runs one real agent for a test class, and clears the agent after each test. */
final class SharedAgent implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private @Nullable ConsulAgent agent;

    ConsulAgent get() {
        return Objects.requireNonNull(agent, "no test runs");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        agent = ConsulAgent.inMemory();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        get().clear();
    }

    /** Stops the agent, if it was started. */
    @Override
    public void afterAll(ExtensionContext context) {
        if (agent != null) {
            agent.close();
        }
    }
}
