package io.rollcall.spring.http;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Tells the user which starter a {@link RollcallBalanced} builder requires. Spring Boot's default analyzer would
 * wrongly suggest defining the bean.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingBuilderFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {
    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
        String message = String.valueOf(cause.getMessage());
        boolean isBuilder = String.valueOf(cause.getBeanType()).endsWith("Client$Builder");
        if (!isBuilder || !message.contains(RollcallBalanced.class.getName())) {
            return null;
        }
        return new FailureAnalysis(
                message,
                "Add org.springframework.boot:spring-boot-starter-restclient for a RestClient.Builder, and"
                        + " spring-boot-starter-webclient for a WebClient.Builder. A context without auto-configuration, such"
                        + " as a Feign client's context, has no such builders. Inject Rollcall there instead.",
                cause);
    }
}
