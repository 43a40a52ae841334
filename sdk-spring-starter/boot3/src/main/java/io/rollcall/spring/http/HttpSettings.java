package io.rollcall.spring.http;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.util.ClassUtils;

/**
 * Reads the HTTP client settings. The Spring Boot 3 starter uses this class instead of its Spring Boot 4 counterpart.
 */
final class HttpSettings {
    private HttpSettings() {}

    /** Returns the settings from the {@code spring.http.client.*} properties. */
    static HttpClientSettings of(BeanFactory beans) {
        ClientHttpRequestFactorySettings settings = beans.getBeanProvider(ClientHttpRequestFactorySettings.class)
                .getIfAvailable(ClientHttpRequestFactorySettings::defaults);
        return new HttpClientSettings(
                HttpRedirects.valueOf(settings.redirects().name()),
                settings.connectTimeout(),
                settings.readTimeout(),
                settings.sslBundle());
    }

    /** Returns the SSL bundle of the HTTP client settings, or null if they have none. */
    static @Nullable SslBundle sslBundle(BeanFactory beans) {
        return ClassUtils.isPresent(
                        "org.springframework.boot.http.client.HttpClientSettings", HttpSettings.class.getClassLoader())
                ? of(beans).sslBundle()
                : null;
    }

    /** Returns the property that names the SSL bundle of HTTP clients. */
    static String sslBundleProperty() {
        return "spring.http.client.ssl.bundle";
    }

    /** Returns whether Spring's default request factory decompresses responses. Spring Framework 6 does not. */
    static boolean decompressesResponses() {
        return false;
    }

    /** Creates the request factory that Spring Boot would use for a RestClient. */
    static ClientHttpRequestFactory createRequestFactory(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> builder = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return builder.build(
                beans.getBeanProvider(ClientHttpRequestFactorySettings.class).getIfAvailable());
    }
}
