package io.rollcall.spring.http;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.PropertySource;

/**
 * Keeps Spring Boot's codecs on Jackson 2 in an application that has only that version, apart from Rollcall's Jackson
 * 3. Spring Boot would otherwise leave {@code WebClient} and WebFlux with an unconfigured Jackson 3.
 */
@AutoConfiguration(beforeName = "org.springframework.boot.http.codec.autoconfigure.CodecsAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration")
@ConditionalOnMissingClass("org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration")
@PropertySource("classpath:io/rollcall/spring/http/jackson2.properties")
final class RollcallJackson2CodecsAutoConfiguration {}
