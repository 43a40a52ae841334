package io.rollcall.spring.http;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.util.ClassUtils;

/**
 * Reads the {@code spring.http.clients.*} settings. The Spring Boot 3 starter has its own version of this class,
 * because Spring Boot 3 stores the settings in a different type.
 */
final class HttpSettings {
    private HttpSettings() {}

    static HttpClientSettings of(BeanFactory beans) {
        return beans.getBeanProvider(HttpClientSettings.class).getIfAvailable(HttpClientSettings::defaults);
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
        return "spring.http.clients.ssl.bundle";
    }

    /** Returns whether Spring's default request factory decompresses responses. Spring Framework 7 does. */
    static boolean decompressesResponses() {
        return true;
    }

    /** Creates the request factory that Spring Boot would use for a RestClient. */
    static ClientHttpRequestFactory createRequestFactory(BeanFactory beans) {
        ClientHttpRequestFactoryBuilder<?> builder = beans.getBeanProvider(ClientHttpRequestFactoryBuilder.class)
                .getIfAvailable(ClientHttpRequestFactoryBuilder::detect);
        return builder.build(of(beans));
    }
}
