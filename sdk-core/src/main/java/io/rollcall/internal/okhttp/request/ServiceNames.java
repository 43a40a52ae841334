package io.rollcall.internal.okhttp.request;

import java.util.Collection;
import java.util.function.Supplier;

/**
 * The sources of known service names. OkHttp converts hosts to lower case, so these sources are needed to find names
 * that contain upper-case letters.
 *
 * @param declared the configured services
 * @param withTlsSetting the services that are listed as secure or have their own expected TLS name, in lowercase. The
 *     registry may spell them differently.
 * @param watched the services that are currently watched
 * @param registered fetches the names from the registry, and blocks while doing so
 */
public record ServiceNames(
        Collection<String> declared,
        Collection<String> withTlsSetting,
        Supplier<? extends Collection<String>> watched,
        Supplier<? extends Collection<String>> registered) {}
