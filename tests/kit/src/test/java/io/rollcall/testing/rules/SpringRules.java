package io.rollcall.testing.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Rules for modules with auto-configurations. */
public final class SpringRules {
    private static final DescribedPredicate<JavaClass> SPRING_BEANS = DescribedPredicate.describe(
            "are beans that implement a Spring interface",
            type -> implementsSpringInterface(type)
                    && !type.isAssignableTo("jakarta.servlet.Filter") // FilterRegistrationBean is the bean.
                    && type.getConstructorCallsToSelf().stream().anyMatch(call -> createsBeans(call.getOriginOwner())));

    @ArchTest
    public static final ArchRule BEANS_CAN_BE_PROXIED = classes()
            .that(SPRING_BEANS)
            .should()
            .notHaveModifier(JavaModifier.FINAL)
            .because("an aspect on the interface needs a subclass; a record is final, too");

    private SpringRules() {}

    private static boolean implementsSpringInterface(JavaClass type) {
        return type.getAllRawInterfaces().stream()
                .anyMatch(implemented -> implemented.getName().startsWith("org.springframework."));
    }

    private static boolean createsBeans(JavaClass type) {
        return type.isAssignableTo("org.springframework.beans.factory.config.BeanPostProcessor")
                || type.getMethods().stream()
                        .anyMatch(method -> method.isAnnotatedWith("org.springframework.context.annotation.Bean"));
    }
}
