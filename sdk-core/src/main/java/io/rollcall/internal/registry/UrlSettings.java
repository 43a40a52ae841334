package io.rollcall.internal.registry;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import io.rollcall.registry.RegistryBackend;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a URL that should be equal in all URLs of one registry. This record holds no secret.
 *
 * @param shownValues the parameters that the backend's name shows, which select the instances, such as a namespace
 */
record UrlSettings(
        Class<?> backend, boolean hasUserInfo, Set<String> parameterNames, Map<String, Set<String>> shownValues) {
    /** In a static list, a comma or a semicolon starts the next address. */
    private static final Pattern PARAMETER = Pattern.compile("[?&]([\\w.-]+)=([^&,;]*)");

    static UrlSettings of(URI urlWithoutUserInfo, boolean hasUserInfo, RegistryBackend backend) {
        Set<String> names =
                Set.copyOf(parseParameters(urlWithoutUserInfo.toString()).keySet());
        return new UrlSettings(backend.getClass(), hasUserInfo, names, parseParameters(backend.toString()));
    }

    private static Map<String, Set<String>> parseParameters(String url) {
        return PARAMETER
                .matcher(url)
                .results()
                .collect(groupingBy(match -> match.group(1), mapping(match -> match.group(2), toSet())));
    }

    /** Returns a phrase for each setting that differs, such as {@code the parameter namespace}. */
    static List<String> describeDifferences(List<UrlSettings> urls) {
        List<String> differences = new ArrayList<>();
        if (differ(urls, UrlSettings::backend)) {
            differences.add("the backend");
        }
        if (differ(urls, UrlSettings::hasUserInfo)) {
            differences.add("having credentials (user info)");
        }
        Set<String> names = new TreeSet<>();
        for (UrlSettings url : urls) {
            names.addAll(url.parameterNames);
            names.addAll(url.shownValues.keySet());
        }
        for (String name : names) {
            if (differ(urls, url -> url.parameterNames.contains(name))
                    || differ(urls, url -> url.shownValues.get(name))) {
                differences.add("the parameter " + name);
            }
        }
        return differences;
    }

    private static boolean differ(List<UrlSettings> urls, Function<UrlSettings, @Nullable Object> setting) {
        return urls.stream().map(setting).distinct().count() > 1;
    }
}
