package io.rollcall.spring.http;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.annotation.Qualifier;

/**
 * A qualifier for injecting an HTTP client that balances calls to service names, like
 * {@link io.rollcall.Rollcall#httpClient()}. The supported types are {@code RestClient.Builder},
 * {@code WebClient.Builder}, {@code OkHttpClient} and {@code java.net.http.HttpClient}. Spring Cloud is not required.
 * Injection points without this annotation are not affected. On a {@code @Bean} method, this annotation does not
 * balance the bean, so annotate a parameter instead.
 *
 * <pre>{@code
 * Users(@RollcallBalanced RestClient.Builder builder) {
 *     this.users = builder.baseUrl("http://user-service").build();
 * }
 * }</pre>
 *
 * <p>A {@code RestClient} serializes an object once, into a temporary file if it exceeds 1 MiB. To stream a large body,
 * pass an {@code InputStreamResource}. A multipart form with such a resource counts as a stream, and with Spring Boot
 * 3.5 every multipart form does.
 *
 * <p>The {@code configuration} class of a {@code @FeignClient} cannot use this annotation. The built-in
 * {@code RestClient} applies Spring Boot's {@code InetAddressFilter} to external hosts, and reports a rejection as an
 * {@code UnknownHostException}. With Spring Cloud LoadBalancer, an HTTP interface without a group treats every host as
 * a service. A group's configurer needs the order {@code HIGHEST_PRECEDENCE} if it creates the builder, and another
 * order if it sets an {@code http://} URL.
 *
 * @since 0.1
 */
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@Qualifier
public @interface RollcallBalanced {}
