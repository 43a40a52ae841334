package io.rollcall.spring;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.rollcall.testing.rules.SpringRules;
import io.rollcall.testing.rules.ThreadRules;

@AnalyzeClasses(packages = "io.rollcall.spring", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests spring = ArchTests.in(SpringRules.class);

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.rollcall.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchTests threads = ArchTests.in(ThreadRules.class);
}
