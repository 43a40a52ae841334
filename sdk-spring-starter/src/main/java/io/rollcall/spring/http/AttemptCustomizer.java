package io.rollcall.spring.http;

import io.rollcall.model.ServiceInstance;
import java.net.URI;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;

/**
 * A callback for changing the request headers of each attempt. Declare an implementation as a bean. The callback
 * applies to {@link RollcallBalanced} RestClients and WebClients. If Spring Cloud is not used, the callback also
 * applies to HTTP service groups.
 *
 * <p>Use this callback for a header that depends on the instance or must differ between attempts, such as a signature
 * or a nonce. Interceptors and filters cannot set such a header, because they run only once per call.
 *
 * <pre>{@code
 * @Bean
 * AttemptCustomizer signing(Signer signer) {
 *     return (instance, method, url, headers) -> headers.set("Signature", signer.sign(method, url));
 * }
 * }</pre>
 *
 * <p>Implementations must be thread-safe, and must not block if they are used with WebClient. Multiple customizers run
 * in bean order.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface AttemptCustomizer {
    /**
     * Changes the headers of one attempt. Later attempts do not see these changes. If this method throws an exception,
     * the call fails.
     *
     * @param url the request URL. With Rollcall's built-in HTTP client, the host is the service name. With other HTTP
     *     libraries, the host is the instance's address.
     */
    void customize(ServiceInstance instance, HttpMethod method, URI url, HttpHeaders headers);
}
