package io.rollcall.grpc;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import io.rollcall.testing.rules.ArchitectureRules;
import io.rollcall.testing.rules.SpringRules;

@AnalyzeClasses(packages = "io.rollcall.grpc", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests architectureRules = ArchTests.in(ArchitectureRules.class);

    @ArchTest
    static final ArchTests spring = ArchTests.in(SpringRules.class);
}
