package io.rollcall.mock.junit;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import java.net.URI;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts a {@link MockRegistry} for tests, on a free port of the loopback address, and closes it after them.
 *
 * <pre>{@code
 * @RegisterExtension
 * static MockRegistryExtension registry = MockRegistryExtension.create();
 *
 * @Test
 * void survivesALostLease(MockRegistry registry) {
 *     try (Rollcall rollcall = Rollcall.connect(registry.uri())) { … }
 * }
 * }</pre>
 *
 * <p>In a static field it starts one registry for the class and its nested classes, and resets it before each test: no
 * instances, no faults, no recorded requests. It is not reset if the tests of the class run in parallel; then use
 * different services in each test. In an instance field it starts a registry for each test. {@link WithMockRegistry} is
 * the same as an annotation.
 *
 * <p><b>Concurrency.</b> Threadsafe; what belongs to a test or a class is in JUnit's store for it.
 *
 * @since 0.1
 */
public final class MockRegistryExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(MockRegistryExtension.class);

    private final UnaryOperator<MockRegistryBuilder> configuration;
    /** The registry of the test that a thread runs: classes that inherit this extension may run in parallel. */
    private final ThreadLocal<@Nullable MockRegistry> own = new ThreadLocal<>();
    /** For the threads that a test starts. */
    private volatile @Nullable MockRegistry latest;

    /** For {@link WithMockRegistry}; in a field, use {@link #create()}. */
    public MockRegistryExtension() {
        this(UnaryOperator.identity());
    }

    private MockRegistryExtension(UnaryOperator<MockRegistryBuilder> configuration) {
        this.configuration = configuration;
    }

    /** A registry with the defaults of {@link MockRegistryBuilder}. */
    public static MockRegistryExtension create() {
        return new MockRegistryExtension();
    }

    /**
     * A registry with other settings: {@code create(registry -> registry.ttl(Duration.ofSeconds(6)))}.
     *
     * @param configuration changes the builder, and returns it
     */
    public static MockRegistryExtension create(UnaryOperator<MockRegistryBuilder> configuration) {
        return new MockRegistryExtension(configuration);
    }

    /**
     * The running registry.
     *
     * @throws IllegalStateException before the first test
     */
    public MockRegistry registry() {
        MockRegistry ofTest = own.get();
        MockRegistry started = ofTest == null ? latest : ofTest;
        if (started == null) {
            throw new IllegalStateException("registry: not started (expected: only used by tests)."
                    + " Next: add @RegisterExtension to the field.");
        }
        return started;
    }

    /**
     * The URL of the running registry.
     *
     * @throws IllegalStateException before the first test
     */
    public URI uri() {
        return registry().uri();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!isPerMethod(context)) {
            running(context);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        boolean shared = find(context) != null;
        MockRegistry registry = running(context);
        if (shared && context.getExecutionMode() == ExecutionMode.SAME_THREAD) {
            registry.reset();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == MockRegistry.class || type == URI.class)
                && (find(context) != null || isCreatedForClass(context) && !isPerMethod(context));
    }

    /** Then its constructor runs before {@link #beforeAll}. */
    private static boolean isCreatedForClass(ExtensionContext context) {
        return context.getTestInstanceLifecycle()
                .filter(Lifecycle.PER_CLASS::equals)
                .isPresent();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        MockRegistry registry = running(context);
        return parameter.getParameter().getType() == URI.class ? registry.uri() : registry;
    }

    private static boolean isPerMethod(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getTestClass(), WithMockRegistry.class)
                .map(WithMockRegistry::perMethod)
                .or(() -> context.getParent().map(MockRegistryExtension::isPerMethod))
                .orElse(false);
    }

    /** The registry of this context or an outer one; a new one that ends with this context if there is none. */
    private synchronized MockRegistry running(ExtensionContext context) {
        MockRegistry registry = find(context);
        if (registry == null) {
            registry = start();
            store(context).put(this, new Stored(registry));
        }
        own.set(registry);
        latest = registry;
        return registry;
    }

    private MockRegistry start() {
        return configuration.apply(MockRegistry.builder()).start();
    }

    private @Nullable MockRegistry find(ExtensionContext context) {
        Stored stored = store(context).get(this, Stored.class);
        return stored == null ? null : stored.registry;
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }

    /** Before 5.13, JUnit closes only a {@code CloseableResource}. Later versions expect an {@code AutoCloseable}. */
    @SuppressWarnings("deprecation")
    private record Stored(MockRegistry registry) implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            registry.close();
        }
    }
}
