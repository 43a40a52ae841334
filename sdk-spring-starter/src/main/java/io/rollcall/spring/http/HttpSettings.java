package io.rollcall.spring.http;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.http.client.ClientHttpRequestFactory;

/**
 * Boot's settings for all HTTP clients: {@code spring.http.clients}. Boot 3 has another type for them, so
 * sdk-spring-starter/boot3 has this class too.
 */
final class HttpSettings {
    private HttpSettings() {}

    static HttpClientSettings of(BeanFactory beans) {
        return beans.getBeanProvider(HttpClientSettings.class).getIfAvailable(HttpClientSettings::defaults);
    }

    /** Creates the request factory that Boot would give a RestClient. */
    static ClientHttpRequestFactory library(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> library = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return library.build(of(beans));
    }
}
