package io.rollcall.registry.internal.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import okhttp3.ResponseBody;

/** Reads a file that a person has saved. A byte order mark selects the encoding, which is UTF-8 otherwise. */
public final class TextFile {
    private TextFile() {}

    /**
     * Returns the text of {@code file}.
     *
     * @param setting the name of the setting that refers to the file, for error messages
     * @throws IllegalArgumentException if the file cannot be read, or is larger than {@code maxBytes}
     */
    public static String read(String setting, Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(maxBytes + 1);
            if (content.length > maxBytes) {
                throw new IllegalArgumentException(setting + ": " + file + ": the file is too large (expected: at most "
                        + (maxBytes >> 10) + " KiB). Next: check that this is the right file.");
            }
            return decode(content);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    setting + ": " + file + ": the file cannot be read ("
                            + e.getClass().getSimpleName()
                            + "). Next: check that it exists and that this process may read it.",
                    e);
        }
    }

    public static String decode(byte[] content) throws IOException {
        return ResponseBody.create(content, null).string();
    }
}
