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
import io.rollcall.testing.rules.ArchitectureRules;

/**
 * Checks the backends, the relay, the rule files and the WebAssembly module, because only this module depends on all of
 * them.
 */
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
            "io.rollcall.rules",
            "io.rollcall.wasm",
            "io.rollcall.zookeeper"
        },
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests sharedRules = ArchTests.in(ArchitectureRules.class);

    @ArchTest
    static final ArchRule backendsExposeOnlyProvider = classes()
            .that()
            .arePublic()
            .and()
            .resideOutsideOfPackages("io.rollcall.relay", "io.rollcall.rules..", "io.rollcall.wasm..")
            .and()
            .haveNameNotMatching(".*\\.FleetMembers.*") // The gossip command uses this class.
            .should()
            .implement(RegistryBackendProvider.class);

    @ArchTest
    static final ArchRule relayUsesOnlyPublicApi = noClasses()
            .that()
            .resideInAPackage("io.rollcall.relay")
            .should()
            .dependOnClassesThat(resideInAnyPackage("..internal..")
                    .and(not(resideInAnyPackage("io.rollcall.mock.internal.relay")))
                    .and(not(resideInAnyPackage("io.rollcall.registry.internal.text"))) // token files
                    .and(not(resideInAnyPackage("io.rollcall.loadbalancer.internal.concurrent"))) // threads and tasks
                    .and(not(simpleName("ManagedRegistration")))); // The relay also abandons registrations.
}
