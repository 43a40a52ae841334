package io.rollcall.spring.http;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.ClientHttpRequestFactorySettings;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.http.client.HttpRedirects;
import org.springframework.http.client.ClientHttpRequestFactory;

/** As in the starter for Spring Boot 4, whose class of this name is not in this jar. */
final class HttpSettings {
    private HttpSettings() {}

    /** Those of {@code spring.http.client}. */
    static HttpClientSettings of(BeanFactory beans) {
        ClientHttpRequestFactorySettings settings = beans.getBeanProvider(ClientHttpRequestFactorySettings.class)
                .getIfAvailable(ClientHttpRequestFactorySettings::defaults);
        return new HttpClientSettings(
                HttpRedirects.valueOf(settings.redirects().name()),
                settings.connectTimeout(),
                settings.readTimeout(),
                settings.sslBundle());
    }

    /** Creates the request factory that Boot would give a RestClient. */
    static ClientHttpRequestFactory library(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> library = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return library.build(
                beans.getBeanProvider(ClientHttpRequestFactorySettings.class).getIfAvailable());
    }
}
