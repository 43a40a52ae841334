package io.rollcall.mock.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a mock registry on a free port for the annotated test class. Tests can declare parameters of type
 * {@link io.rollcall.mock.MockRegistry} or {@link java.net.URI} to receive the registry or its URL. In a parameterized
 * test, the argument source takes precedence.
 *
 * <pre>{@code
 * @WithMockRegistry
 * class OrderServiceTest {
 *     @Test
 *     void registers(MockRegistry registry) { … }
 * }
 * }</pre>
 *
 * <p>A Spring application does not use this registry. In a Spring test, use {@code @AutoConfigureMockRegistry} instead.
 *
 * <p>To change the registry's settings, use {@link MockRegistryExtension#create(java.util.function.UnaryOperator)}.
 *
 * <p>A test can also receive the registry's {@code URI}. In a parameterized test, the argument source takes precedence,
 * and before JUnit 5.14 its {@code URI} must be the first parameter. A class with {@code @ResourceLock} gets no reset,
 * so use {@code perMethod}.
 *
 * @since 0.1
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(MockRegistryExtension.class)
public @interface WithMockRegistry {

    /**
     * Returns whether each test method gets a new registry. Enable this option for parallel tests. By default, the test
     * class shares one registry, which is reset before each test.
     */
    boolean perMethod() default false;
}
