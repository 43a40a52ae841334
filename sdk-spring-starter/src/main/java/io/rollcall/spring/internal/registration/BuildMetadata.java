package io.rollcall.spring.internal.registration;

import io.rollcall.model.Metadata;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.info.BuildProperties;
import org.springframework.boot.info.GitProperties;

/** Creates instance metadata from {@code build-info.properties} and {@code git.properties}. */
public final class BuildMetadata {
    /** The metadata key for the abbreviated Git commit ID. */
    static final String GIT_COMMIT = "git.commit";

    private BuildMetadata() {}

    /** Returns the application's version and Git commit as metadata. Missing values are omitted. */
    public static Map<String, String> of(@Nullable BuildProperties build, @Nullable GitProperties git) {
        Map<String, String> metadata = new LinkedHashMap<>();
        putIfNotBlank(metadata, Metadata.VERSION, build == null ? null : build.getVersion());
        putIfNotBlank(metadata, GIT_COMMIT, git == null ? null : git.getShortCommitId());
        return metadata;
    }

    private static void putIfNotBlank(Map<String, String> metadata, String key, @Nullable String value) {
        if (value != null && !value.isBlank()) {
            metadata.put(key, value);
        }
    }
}
