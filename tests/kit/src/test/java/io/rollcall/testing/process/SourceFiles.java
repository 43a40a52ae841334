package io.rollcall.testing.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the repository's files without entering build directories, in which other modules delete files. */
public final class SourceFiles {
    private static final Pattern SKIPPED_DIRECTORY = Pattern.compile("target|build|node_modules|\\.(?!ci$|github$).+");

    private SourceFiles() {}

    /** Returns the files below {@code directory} whose names match the regular expression {@code namePattern}. */
    public static List<Path> findIn(Path directory, String namePattern) throws IOException {
        List<Path> sources = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS) && name.matches(namePattern)) {
                    sources.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !SKIPPED_DIRECTORY.matcher(name).matches()) {
                    sources.addAll(findIn(entry, namePattern));
                }
            }
        }
        return sources;
    }
}
