package io.rollcall.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds references in compiled classes that do not resolve on a classpath, without loading any class. The JVM would
 * report such a reference only when executing it, with a {@link NoSuchMethodError}.
 */
public final class Linkage {
    /** These classes have signature-polymorphic methods, whose descriptors depend on the call site. */
    private static final String METHOD_HANDLES = "java/lang/invoke/";

    private final ClassLoader classPath;
    private final Map<String, Optional<ClassFile>> classesByName = new HashMap<>();

    /** @param classPath the class loader in which referenced classes are looked up */
    public Linkage(ClassLoader classPath) {
        this.classPath = classPath;
    }

    /**
     * Returns the unresolved references of the classes in {@code jar}, which is a file or a directory. A completely
     * absent library counts as optional, so a class is reported only if its package exists on the classpath.
     */
    public SortedSet<String> missingIn(Path jar) {
        List<ClassFile> classes = classesIn(jar);
        Set<String> usedClasses = classes.stream()
                .flatMap(file -> file.classes().stream())
                .filter(name -> !name.startsWith("["))
                .collect(Collectors.toSet());
        Set<String> presentPackages = usedClasses.stream()
                .filter(name -> find(name).isPresent())
                .map(Linkage::packageOf)
                .collect(Collectors.toSet());
        SortedSet<String> missingReferences = usedClasses.stream()
                .filter(name -> find(name).isEmpty() && presentPackages.contains(packageOf(name)))
                .collect(Collectors.toCollection(TreeSet::new));
        for (ClassFile file : classes) {
            for (ClassFile.Use use : file.uses()) {
                if (find(use.owner()).isPresent() && !exists(use)) {
                    missingReferences.add(use.owner() + "." + use.member());
                }
            }
        }
        return missingReferences;
    }

    private boolean exists(ClassFile.Use use) {
        return use.owner().startsWith(METHOD_HANDLES) || declares(use.owner(), use.member(), new HashSet<>());
    }

    private boolean declares(String owner, String member, Set<String> visitedClasses) {
        if (!visitedClasses.add(owner)) {
            return false;
        }
        Optional<ClassFile> file = find(owner);
        // A missing supertype could declare any member.
        return file.isEmpty()
                || file.get().members().contains(member)
                || file.get().supertypes().stream().anyMatch(supertype -> declares(supertype, member, visitedClasses));
    }

    private Optional<ClassFile> find(String name) {
        return classesByName.computeIfAbsent(name, this::read);
    }

    private Optional<ClassFile> read(String name) {
        try (InputStream bytes = classPath.getResourceAsStream(name + ".class")) {
            return bytes == null ? Optional.empty() : Optional.of(ClassFile.read(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    private static List<ClassFile> classesIn(Path jar) {
        try {
            if (Files.isDirectory(jar)) {
                return classesUnder(jar);
            }
            try (FileSystem files = FileSystems.newFileSystem(URI.create("jar:" + jar.toUri()), Map.of())) {
                return classesUnder(files.getPath("/"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<ClassFile> classesUnder(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".class"))
                    .filter(file -> !file.endsWith("module-info.class"))
                    .map(Linkage::read)
                    .toList();
        }
    }

    private static ClassFile read(Path file) {
        try (InputStream bytes = Files.newInputStream(file)) {
            return ClassFile.read(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
