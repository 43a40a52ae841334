package io.rollcall.ai.spring;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import io.rollcall.testing.rules.SpringRules;
import io.rollcall.testing.rules.ThreadRules;

@AnalyzeClasses(packages = "io.rollcall.ai", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchTests spring = ArchTests.in(SpringRules.class);

    @ArchTest
    static final ArchTests threads = ArchTests.in(ThreadRules.class);
}
