package com.example.failover;

import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** Logs calls of Spring's interfaces. The package of HealthIndicator differs between Spring Boot 3 and 4. */
@Aspect
@Component
class LoggingAspect {
    private static final Logger LOG = LoggerFactory.getLogger(LoggingAspect.class);

    @Before("execution(* org.springframework.boot..HealthIndicator.*(..))"
            + " || execution(* org.springframework.boot.actuate.info.InfoContributor.*(..))"
            + " || execution(* org.springframework.cloud.client.discovery.DiscoveryClient.*(..))"
            + " || execution(* org.springframework.cloud.client.serviceregistry.ServiceRegistry.*(..))")
    void log(JoinPoint call) {
        LOG.info("Advised {}", call.getTarget().getClass().getSimpleName());
    }
}
