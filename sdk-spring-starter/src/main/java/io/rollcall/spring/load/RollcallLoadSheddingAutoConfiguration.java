package io.rollcall.spring.load;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.rollcall.metrics.LoadShedderMetrics;
import io.rollcall.server.LoadShedder;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.RollcallProperties;
import io.rollcall.spring.autoconfigure.RollcallPropertiesConfiguration;
import io.rollcall.time.TimeSource;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.web.server.WebFilter;

/**
 * Auto-configuration for load shedding in web applications. Set {@code rollcall.server.shed-load=true} to enable load
 * shedding. The application then adapts its concurrency limit automatically and rejects requests above the limit.
 * Overload does not change the registered status.
 *
 * @since 0.1
 */
@AutoConfiguration
@ConditionalOnBooleanProperty("rollcall.server.shed-load")
@ConditionalOnBooleanProperty(name = "rollcall.enabled", matchIfMissing = true)
@Import(RollcallPropertiesConfiguration.class)
public final class RollcallLoadSheddingAutoConfiguration {
    /** The filter runs after Spring's observation filter, so that rejected requests appear in the metrics. */
    static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 2;

    RollcallLoadSheddingAutoConfiguration() {}

    /** Creates the load shedder. Applications can inject this bean to read the current limit. */
    @Bean
    @ConditionalOnMissingBean
    LoadShedder rollcallLoadShedder(RollcallProperties properties) {
        int maxLimit = properties.server().maxLimit();
        if (maxLimit < 1) {
            throw new InvalidSettingException(
                    "rollcall.server.max-limit", maxLimit + " (expected: >= 1)", "Correct rollcall.server.max-limit.");
        }
        return new LoadShedder(20, maxLimit, TimeSource.system());
    }

    @Bean
    ShedderGate rollcallShedderGate(LoadShedder shedder, RollcallProperties properties, Environment environment) {
        List<String> loadSheddingExemptPaths =
                new ArrayList<>(properties.server().loadSheddingExemptPaths());
        String actuatorPath = readPath(environment, "management.endpoints.web.base-path", "/actuator");
        // If the Actuator base path is empty, assume that Actuator has its own port and needs no exemption.
        if (!actuatorPath.isEmpty()) {
            loadSheddingExemptPaths.add(readPath(environment, "spring.mvc.servlet.path", "") + actuatorPath);
        }
        return new ShedderGate(shedder, List.copyOf(loadSheddingExemptPaths), properties.reportLoad());
    }

    private static String readPath(Environment environment, String property, String defaultValue) {
        return environment.getProperty(property, defaultValue).replaceAll("/+$", "");
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @ConditionalOnBooleanProperty(name = "rollcall.metrics.enabled", matchIfMissing = true)
    static class Meters {

        /** Creates the meter binder, which Spring Boot binds to the application's meter registries. */
        @Bean
        LoadShedderMetrics rollcallLoadShedderMetrics(LoadShedder shedder) {
            return new LoadShedderMetrics(shedder);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FilterRegistrationBean.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlets {

        /** Binds no properties, because the web server creates its filters before a test has added all properties. */
        @Bean
        FilterRegistrationBean<LoadSheddingFilter> rollcallLoadSheddingFilter(ObjectProvider<ShedderGate> gate) {
            FilterRegistrationBean<LoadSheddingFilter> registration =
                    new FilterRegistrationBean<>(new LoadSheddingFilter(gate::getObject));
            registration.setOrder(ORDER);
            registration.setAsyncSupported(true);
            return registration;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebFilter.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class WebFlux {

        @Bean
        LoadSheddingWebFilter rollcallLoadSheddingWebFilter(ShedderGate gate) {
            return new LoadSheddingWebFilter(gate);
        }
    }
}
