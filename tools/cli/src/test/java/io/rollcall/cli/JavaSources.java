package io.rollcall.cli;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds Java files without entering hidden or build directories, in which other modules delete files concurrently. */
final class JavaSources {
    private JavaSources() {}

    static List<Path> findIn(Path directory) throws IOException {
        List<Path> sources = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".java")) {
                    sources.add(entry);
                } else if (!name.equals("target")
                        && !name.startsWith(".")
                        && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    sources.addAll(findIn(entry));
                }
            }
        }
        return sources;
    }
}
