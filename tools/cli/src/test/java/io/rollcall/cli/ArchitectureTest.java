package io.rollcall.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.rollcall.registry.RegistryBackendProvider;
import io.rollcall.testing.rules.HouseRules;

/** What a compiler does not check in the modules that only this one has together: backends, relay and WebAssembly. */
@AnalyzeClasses(
        packages = {
            "io.rollcall.consul",
            "io.rollcall.dns",
            "io.rollcall.etcd",
            "io.rollcall.eureka",
            "io.rollcall.gossip",
            "io.rollcall.kubernetes",
            "io.rollcall.nacos",
            "io.rollcall.relay",
            "io.rollcall.wasm",
            "io.rollcall.zookeeper"
        },
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests house = ArchTests.in(HouseRules.class);

    @ArchTest
    static final ArchRule ofABackendOnlyTheProviderIsPublic = classes()
            .that()
            .arePublic()
            .and()
            .resideOutsideOfPackages("io.rollcall.relay", "io.rollcall.wasm..")
            .and()
            .haveNameNotMatching(".*\\.FleetMembers.*") // It is this module's.
            .should()
            .implement(RegistryBackendProvider.class);

    @ArchTest
    static final ArchRule relayUsesOnlyWhatUsersOfTheServerAndTheSdkHave = noClasses()
            .that()
            .resideInAPackage("io.rollcall.relay")
            .should()
            .dependOnClassesThat(resideInAnyPackage("..internal..")
                    .and(not(resideInAnyPackage("io.rollcall.mock.internal.relay")))
                    .and(not(simpleName("ManagedRegistration")))); // It also ends registrations that others go on with.
}
