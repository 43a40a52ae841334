package io.rollcall.spring.internal.registration;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds a Consul tag such as {@code version=2.0}. Callers ignore a tag if the metadata has the same key, so the tag's
 * value must replace a default in the metadata.
 */
final class ConsulTags {
    /** The key of a config server's path. */
    static final String CONFIG_PATH = "configPath";

    private ConsulTags() {}

    static Optional<String> findValue(String key, List<String> registryUrls) {
        Pattern pattern = Pattern.compile("[?&]tag=" + key + "(?:=|%3[Dd])([^&]*)");
        return registryUrls.stream()
                .flatMap(url -> pattern.matcher(url).results())
                .map(tag -> URLDecoder.decode(tag.group(1), StandardCharsets.UTF_8))
                .findFirst();
    }
}
