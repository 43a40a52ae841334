package io.rollcall.spring.internal.registration;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the Consul tag that sets a config server's path. Callers ignore a tag if the metadata has the same key, so the
 * tag's value must replace the default path in the metadata.
 */
final class ConfigPathTag {
    static final String KEY = "configPath";

    private static final Pattern TAG = Pattern.compile("[?&]tag=" + KEY + "(?:=|%3[Dd])([^&]*)");

    private ConfigPathTag() {}

    static Optional<String> findValue(List<String> registryUrls) {
        return registryUrls.stream()
                .flatMap(url -> TAG.matcher(url).results())
                .map(tag -> URLDecoder.decode(tag.group(1), StandardCharsets.UTF_8))
                .findFirst();
    }
}
