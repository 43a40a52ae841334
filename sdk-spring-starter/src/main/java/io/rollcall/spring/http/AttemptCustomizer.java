package io.rollcall.spring.http;

import io.rollcall.model.ServiceInstance;
import java.net.URI;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;

/**
 * Changes the headers of each attempt of a {@link RollcallBalanced} RestClient or WebClient, and of HTTP service groups
 * without Spring Cloud. Declare it as a bean. Use it for a header that depends on the instance or must differ between
 * attempts, such as a signature or a nonce. Interceptors and filters cannot set such a header, because they run once
 * per call.
 *
 * <pre>{@code
 * @Bean
 * AttemptCustomizer signing(Signer signer) {
 *     return (instance, method, url, headers) -> headers.set("Signature", signer.sign(method, url));
 * }
 * }</pre>
 *
 * <p>Implementations must be threadsafe. With WebClient they must not block. Several beans are applied in their order.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface AttemptCustomizer {
    /**
     * Changes the headers of one attempt. Later attempts do not see these changes. An exception fails the call.
     *
     * @param url the URL as it is sent. Its host is the service's name with Rollcall's own HTTP client, and the
     *     instance's address with other libraries.
     */
    void customize(ServiceInstance instance, HttpMethod method, URI url, HttpHeaders headers);
}
