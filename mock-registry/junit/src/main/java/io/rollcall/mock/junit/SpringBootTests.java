package io.rollcall.mock.junit;

import java.lang.annotation.Annotation;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Recognizes a Spring Boot test by the names of its annotations, because this module does not depend on Spring. */
final class SpringBootTests {
    private SpringBootTests() {}

    /**
     * Rejects {@link WithMockRegistry} if the application would keep its real registry. A {@code @BeforeAll} method
     * with a parameter may pass the URL to the application, and is trusted to do so.
     */
    static void rejectIfOnRealRegistry(Class<?> test) {
        if (AnnotationSupport.isAnnotated(test, WithMockRegistry.class)
                && isAnnotated(test, "org.springframework.boot.test.context.SpringBootTest")
                && !isAnnotated(test, "io.rollcall.spring.test.AutoConfigureMockRegistry")
                && findClass("io.rollcall.spring.RollcallProperties").isPresent()
                && AnnotationSupport.findAnnotatedMethods(test, BeforeAll.class, HierarchyTraversalMode.TOP_DOWN)
                        .stream()
                        .allMatch(method -> method.getParameterCount() == 0)) {
            throw new ExtensionConfigurationException("With @WithMockRegistry, the application of a @SpringBootTest"
                    + " keeps its real registry. Next: use @AutoConfigureMockRegistry from"
                    + " rollcall-spring-boot-starter-test instead, or a field with MockRegistryExtension.");
        }
    }

    private static boolean isAnnotated(Class<?> test, String annotation) {
        return findClass(annotation)
                .filter(type -> AnnotationSupport.isAnnotated(test, type.asSubclass(Annotation.class)))
                .isPresent();
    }

    private static Optional<Class<?>> findClass(String name) {
        return ReflectionSupport.tryToLoadClass(name).toOptional();
    }
}
