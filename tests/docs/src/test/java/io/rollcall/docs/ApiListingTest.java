package io.rollcall.docs;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasAnnotations;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares docs/reference/api.txt with the compiled classes of the packages that versioning.md promises. */
class ApiListingTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern PACKAGE = Pattern.compile("`(io\\.rollcall[a-z.]*)`");
    private static final Set<String> OBJECT_METHODS = Set.of("equals", "hashCode", "toString");
    private static final List<String> MODULES = List.of(
            "loadbalancer",
            "loadbalancer/rules",
            "loadbalancer/wasm",
            "registries/spi",
            "registries/spi-test",
            "sdk-core",
            "mock-registry",
            "mock-registry/junit",
            "mock-registry/contract",
            "tools/relay",
            "sdk-grpc",
            "sdk-spring-starter",
            "sdk-spring-starter/test");

    @Test
    @Tag("extended")
    void listingMatchesCompiledClasses() throws IOException {
        List<String> actual = buildListing();
        Files.write(Path.of("target/api.txt"), actual);

        List<String> expected = Files.readAllLines(ROOT.resolve("docs/reference/api.txt"));
        assertThat(expected.equals(actual))
                .withFailMessage(() -> "The public API has changed. Next: if the change is intended, copy"
                        + " tests/docs/target/api.txt to docs/reference/api.txt, and review the difference.")
                .isTrue();
    }

    private static List<String> buildListing() throws IOException {
        Set<String> packages = PACKAGE.matcher(Files.readString(ROOT.resolve("docs/reference/versioning.md")))
                .results()
                .map(match -> match.group(1))
                .collect(toSet());
        return new ClassFileImporter()
                        .withImportOption(location -> !location.contains("/internal/"))
                        .importPaths(MODULES.stream()
                                .map(module -> ROOT.resolve(module + "/target/classes"))
                                .toList())
                        .stream()
                        .filter(type -> packages.contains(type.getPackageName()) && isExported(type))
                        .sorted(Comparator.comparing(JavaClass::getName))
                        .flatMap(ApiListingTest::describeType)
                        .toList();
    }

    private static Stream<String> describeType(JavaClass type) {
        String supertypes = names(Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                .filter(parent -> !parent.getName().matches("java\\.lang\\.(Object|Record|Enum).*"))
                .toList());
        String kind =
                type.isInterface() ? "interface " : type.isEnum() ? "enum " : type.isRecord() ? "record " : "class ";
        String declaration = (type.isInterface() || type.isEnum() || type.isRecord() ? "" : modifiers(type))
                + kind
                + type.getName()
                + (supertypes.isEmpty() ? "" : " : " + supertypes)
                + (isExperimental(type) ? " @Experimental" : "");
        return Stream.concat(
                Stream.of(declaration),
                type.getMembers().stream()
                        .filter(member -> isVisible(member) && !OBJECT_METHODS.contains(member.getName()))
                        .map(member -> "  " + signature(member)
                                + (hasAnnotation(member, "Experimental") ? " @Experimental" : ""))
                        .sorted());
    }

    private static String signature(JavaMember member) {
        if (member instanceof JavaCodeUnit code) {
            String exceptions = names(code.getExceptionTypes());
            return member.getName() + "(" + names(code.getParameterTypes()) + ")"
                    + (code instanceof JavaMethod
                            ? ": " + modifiers(member) + names(List.of(code.getReturnType()))
                            : "")
                    + (exceptions.isEmpty() ? "" : " throws " + exceptions);
        }
        return member.getName() + ": " + modifiers(member) + names(List.of(((JavaField) member).getType()));
    }

    private static String modifiers(HasModifiers element) {
        return Stream.of(JavaModifier.PROTECTED, JavaModifier.ABSTRACT, JavaModifier.STATIC, JavaModifier.FINAL)
                .filter(element.getModifiers()::contains)
                .map(modifier -> modifier.name().toLowerCase(Locale.ROOT) + " ")
                .collect(joining());
    }

    /** Returns the names of the types without their packages. */
    private static String names(Collection<? extends JavaType> types) {
        return types.stream().map(JavaType::getName).collect(joining(", ")).replaceAll("\\b[a-z][a-z0-9]*\\.", "");
    }

    private static boolean isExported(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(ApiListingTest::isExported).orElse(true);
    }

    private static <T extends HasModifiers & HasAnnotations<?>> boolean isVisible(T element) {
        Set<JavaModifier> modifiers = element.getModifiers();
        return (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED))
                && !modifiers.contains(JavaModifier.SYNTHETIC)
                && !hasAnnotation(element, "Internal");
    }

    private static boolean isExperimental(JavaClass type) {
        return hasAnnotation(type, "Experimental")
                || type.getEnclosingClass()
                        .map(ApiListingTest::isExperimental)
                        .orElseGet(() -> hasAnnotation(type.getPackage(), "Experimental"));
    }

    private static boolean hasAnnotation(HasAnnotations<?> element, String name) {
        return element.getAnnotations().stream()
                .anyMatch(annotation -> annotation.getRawType().getSimpleName().equals(name));
    }
}
