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
 * Gives the application in a Spring test its own registry, in this process, and ignores {@code rollcall.registry}. The
 * registry is a bean of the context, and ends with it.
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
 * <p>Tests whose context Spring caches share the registry with it. After each test it is reset: only what the
 * application itself has registered remains, and it stays registered. The application also discards what it has learned
 * from calls, such as ejections. So add what a test needs in the test or in {@code @BeforeEach}. A bean of type
 * {@link io.rollcall.mock.MockRegistry} in the test's configuration is used instead of one with defaults.
 *
 * @since 0.1
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration(MockRegistryAutoConfiguration.class)
@TestPropertySource(properties = "rollcall.enabled=true") // Also where the test switches off another registry's client.
public @interface AutoConfigureMockRegistry {

    /** Whether the registry is reset after each test. Turn it off if tests run in parallel. */
    boolean reset() default true;
}
