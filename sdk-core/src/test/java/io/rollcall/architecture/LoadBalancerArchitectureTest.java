package io.rollcall.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Checks the rules specific to the loadbalancer module, whose classes are on the classpath. */
@AnalyzeClasses(packages = "io.rollcall", importOptions = ImportOption.DoNotIncludeTests.class)
class LoadBalancerArchitectureTest {
    private static final String BALANCER = "io.rollcall.loadbalancer";

    @ArchTest
    static final ArchRule timeDependsOnlyOnRandomness = restrictDependencies("io.rollcall.time", "io.rollcall.random");

    @ArchTest
    static final ArchRule algorithmsAreSelfContained = restrictDependencies(BALANCER + ".internal.algorithm");

    @ArchTest
    static final ArchRule modelDependsOnlyOnTime = restrictDependencies("io.rollcall.model..", "io.rollcall.time");

    @ArchTest
    static final ArchRule routesDependOnlyOnModel = restrictDependencies(BALANCER + ".route", "io.rollcall.model..");

    @ArchTest
    static final ArchRule strategiesDoNotDependOnPlans = restrictDependencies(
            BALANCER + ".strategy",
            BALANCER + ".internal.algorithm",
            BALANCER + ".internal.text",
            "io.rollcall.model",
            "io.rollcall.random",
            "io.rollcall.time");

    @ArchTest
    static final ArchRule strategiesTakeNoLocks = noClasses()
            .that()
            .resideInAnyPackage(BALANCER + ".strategy", BALANCER + ".internal.algorithm")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.util.concurrent.locks..");

    /** Allows package {@code packageName} to use only itself, the given Rollcall packages, and external packages. */
    private static ArchRule restrictDependencies(String packageName, String... allowedPackages) {
        DescribedPredicate<JavaClass> allowed = resideInAPackage(packageName)
                .or(resideInAnyPackage(allowedPackages))
                .or(DescribedPredicate.not(resideInAPackage("io.rollcall..")));
        return classes().that().resideInAPackage(packageName).should().onlyDependOnClassesThat(allowed);
    }
}
