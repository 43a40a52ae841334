package io.rollcall.spring.http;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.http.client.ClientHttpRequestFactory;

/**
 * Reads the {@code spring.http.clients.*} settings. The Spring Boot 3 starter has its own version of this class,
 * because Spring Boot 3 stores the settings in a different type.
 */
final class HttpSettings {
    private HttpSettings() {}

    static HttpClientSettings of(BeanFactory beans) {
        return beans.getBeanProvider(HttpClientSettings.class).getIfAvailable(HttpClientSettings::defaults);
    }

    /** Creates the request factory that Spring Boot would use for a RestClient. */
    static ClientHttpRequestFactory library(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> library = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return library.build(of(beans));
    }
}
