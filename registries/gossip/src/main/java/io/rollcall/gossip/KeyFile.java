package io.rollcall.gossip;

import io.rollcall.registry.internal.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the encryption keys of the cluster. It contains either one key per line or the JSON array of Serf's
 * {@code -keyring-file}. The first key is used for encryption.
 */
record KeyFile(Path path, Keyring keys) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/=]+");
    private static final int MAX_BYTES = 16 << 10;

    /**
     * Reads a key file.
     *
     * @throws IllegalArgumentException if the file is unreadable or contains no keys
     */
    static KeyFile read(Path path) {
        List<String> keys = KEY.matcher(TextFile.read("keyFile", path, MAX_BYTES))
                .results()
                .map(MatchResult::group)
                .toList();
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "keyFile: " + path + " is empty (expected: 16, 24 or 32 bytes in Base64)");
        }
        return new KeyFile(path, new Keyring(keys));
    }

    /** Saves the current keys for the next startup, as Serf agents do. */
    void write() {
        String list =
                keys.keys().stream().map(key -> '"' + key + '"').collect(Collectors.joining(",\n  ", "[\n  ", "\n]\n"));
        try {
            Files.writeString(path, list); // Write in place to keep the owner and permissions.
        } catch (IOException e) {
            LOG.warn(
                    "gossip: the cluster keys have changed, but {} cannot be written: {}. Next: add the new key to"
                            + " that file before this process starts again.",
                    path,
                    e.toString());
        }
    }
}
