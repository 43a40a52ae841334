package io.rollcall.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.TestPropertySource;

/**
 * An annotation that starts an in-process mock registry for a Spring test. The application uses the mock registry and
 * ignores {@code rollcall.registry} and a customizer's registries, except for static lists and files. The registry is a
 * bean and stops when the context closes.
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureMockRegistry
 * class OrdersTest {
 *     @Autowired
 *     MockRegistry registry;
 *
 *     @Test
 *     void survivesAFailingInstance() {
 *         registry.upstream("user-service").instances(2).start();
 *         …
 *     }
 * }
 * }</pre>
 *
 * <p>Tests that share a cached context also share the registry. After each test, the registry removes everything except
 * the application's registrations. The application also discards its load balancing state, such as ejections. Each test
 * must therefore add the instances that it needs, either in the test method or in {@code @BeforeEach}.
 *
 * <p>To customize the registry, define an {@link io.rollcall.mock.MockRegistry} bean in the test configuration.
 *
 * @since 0.1
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration(MockRegistryAutoConfiguration.class)
@TestPropertySource(properties = "rollcall.enabled=true") // Applies even if the test disables the old registry client.
public @interface AutoConfigureMockRegistry {

    /**
     * Specifies whether to reset the registry after each test. Defaults to true. Disable the reset if tests run in
     * parallel.
     *
     * <p>Classes that disable the reset share their instances and faults. The next class that resets in the same
     * context starts with a reset, before its {@code @BeforeAll} methods.
     */
    boolean reset() default true;
}
