package io.rollcall.testing.rules;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Set;

/** Architecture rules for every module that is built on the SDK. Include them with {@code ArchTests.in}. */
public final class ArchitectureRules {
    private static final Set<String> SYSTEM_CLOCK_METHODS = Set.of(
            "java.lang.System.nanoTime()",
            "java.lang.System.currentTimeMillis()",
            "java.lang.Thread.sleep(long)",
            "java.time.Clock.systemUTC()",
            "java.time.Instant.now()",
            "java.util.concurrent.TimeUnit.sleep(long)");

    @ArchTest
    public static final ArchRule timeIsInjected = noClasses()
            .that(not(resideInAPackage("io.rollcall.mock..")))
            .and()
            .doNotHaveFullyQualifiedName("io.rollcall.time.SystemTime")
            .and()
            .doNotHaveFullyQualifiedName("io.rollcall.testing.process.RealTime")
            .should()
            .accessTargetWhere(describe(
                    "the system clock is used",
                    (JavaAccess<?> access) ->
                            SYSTEM_CLOCK_METHODS.contains(access.getTarget().getFullName())))
            .because("time is handed in, so that tests can move it");

    @ArchTest
    public static final ArchRule packagesHaveNoCycles =
            slices().assignedFrom(new PackageSlices()).should().beFreeOfCycles();

    @ArchTest
    public static final ArchRule publicSignaturesExposeNoInternalType = classes()
            .that(modifier(JavaModifier.PUBLIC))
            .and(not(resideInAPackage("..internal..")))
            .should(new ExposeNoInternalType())
            .because("what is in a package named internal may change with every version");

    @ArchTest
    public static final ArchRule publicClassesNeedNoErrorProne = noMembers()
            .that()
            .areDeclaredInClassesThat(not(resideInAPackage("..internal..")).and(modifier(JavaModifier.PUBLIC)))
            .should()
            .beAnnotatedWith("com.google.errorprone.annotations.concurrent.GuardedBy")
            .because("users lack the annotation's class, so javac -Xlint would warn in their builds")
            .allowEmptyShould(true);

    @ArchTest
    public static final ArchRule registryClientsComeFromHttpClients = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.rollcall..registry..",
                    "io.rollcall.consul..",
                    "io.rollcall.etcd..",
                    "io.rollcall.eureka..",
                    "io.rollcall.kubernetes..",
                    "io.rollcall.nacos..")
            .and()
            .doNotHaveFullyQualifiedName("io.rollcall.registry.internal.http.HttpClients")
            .should()
            .accessTargetWhere(describe(
                    "an OkHttp client or its builder is created",
                    access -> access.getTargetOwner().getName().startsWith("okhttp3.OkHttpClient")
                            && Set.of("<init>", "newBuilder").contains(access.getName())))
            .because("a tracing agent adds its interceptors to every builder, and only HttpClients removes them")
            .allowEmptyShould(true);

    @ArchTest
    public static final ArchTests threads = ArchTests.in(ThreadRules.class);

    private ArchitectureRules() {}

    /** Makes each package a slice, including the root package, which an ArchUnit package pattern would skip. */
    private static final class PackageSlices implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getPackageName().startsWith("io.rollcall.mock")
                    ? SliceIdentifier.ignore()
                    : SliceIdentifier.of(type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }
}
