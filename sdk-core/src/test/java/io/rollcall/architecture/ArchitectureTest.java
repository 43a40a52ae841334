package io.rollcall.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.rollcall.testing.rules.ArchitectureRules;

/**
 * Checks project rules that the compiler cannot check. The rules also apply to loadbalancer and registries/spi, whose
 * classes are on the classpath.
 */
@AnalyzeClasses(packages = "io.rollcall", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests sharedRules = ArchTests.in(ArchitectureRules.class);

    @ArchTest
    static final ArchRule eventAndRegistrationApisDoNotDependOnInternals = noClasses()
            .that()
            .resideInAnyPackage("io.rollcall.event", "io.rollcall.registration", "io.rollcall.health")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.rollcall.internal.lease..",
                    "io.rollcall.internal.discovery..",
                    "io.rollcall.internal.okhttp..",
                    "io.rollcall.internal.registry.."));

    @ArchTest
    static final ArchRule internalsDoNotDependOnRootPackage = noClasses()
            .that()
            .resideInAPackage("io.rollcall.internal..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.rollcall");

    @ArchTest
    static final ArchRule leasesDoNotDependOnTransport = noClasses()
            .that()
            .resideInAPackage("io.rollcall.internal.lease..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.rollcall.internal.registry..", "okhttp3..", "tools.jackson.."));

    @ArchTest
    static final ArchRule leasesAndDiscoveryDoNotDependOnCalls = noClasses()
            .that()
            .resideInAnyPackage("io.rollcall.internal.lease..", "io.rollcall.internal.discovery..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.rollcall.internal.call..", "io.rollcall.call.."));

    @ArchTest
    static final ArchRule spiDoesNotDependOnImplementations = noClasses()
            .that()
            .resideInAPackage("io.rollcall.registry")
            .and()
            .doNotHaveSimpleName("SharedThreads") // It creates executors, whose classes are not API.
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.rollcall.registry.support..",
                    "io.rollcall.registry.internal..",
                    "okhttp3..",
                    "tools.jackson..",
                    "io.github.resilience4j.."));

    @ArchTest
    static final ArchRule exportedPackagesDoNotDependOnJackson = noClasses()
            .that()
            .resideOutsideOfPackages("..internal..", "io.rollcall.contract..", "io.rollcall.testing..") // on the path
            .should()
            .dependOnClassesThat()
            .resideInAPackage("tools.jackson..");
}
