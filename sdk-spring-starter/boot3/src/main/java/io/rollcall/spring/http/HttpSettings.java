package io.rollcall.spring.http;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.http.client.ClientHttpRequestFactory;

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

    /** Creates the request factory that Spring Boot would use for a RestClient. */
    static ClientHttpRequestFactory library(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> library = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return library.build(
                beans.getBeanProvider(ClientHttpRequestFactorySettings.class).getIfAvailable());
    }
}
