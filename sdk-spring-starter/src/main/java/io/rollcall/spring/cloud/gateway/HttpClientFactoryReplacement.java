package io.rollcall.spring.cloud.gateway;

import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.gateway.config.GatewayAutoConfiguration;
import reactor.netty.http.client.HttpClient;

/**
 * Replaces Gateway's default HTTP client factory with an {@link EvictingHttpClientFactory}. A conditional bean would
 * have to be defined before Gateway's bean. It could then displace the client of another auto-configuration, and would
 * fail if Gateway's auto-configuration is excluded. This class is stateless.
 */
class HttpClientFactoryReplacement implements BeanDefinitionRegistryPostProcessor {
    private static final String FACTORY_BEAN = "gatewayHttpClientFactory";

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry beans) {
        if (!beans.containsBeanDefinition(FACTORY_BEAN)) {
            return;
        }
        String configuration = beans.getBeanDefinition(FACTORY_BEAN).getFactoryBeanName();
        if (configuration != null && configuration.startsWith(GatewayAutoConfiguration.class.getName())) {
            RootBeanDefinition factory = new RootBeanDefinition(EvictingHttpClientFactory.class);
            factory.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
            // Otherwise, Spring creates the factory and its customizers too early, just to learn the type.
            factory.setAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE, HttpClient.class);
            beans.removeBeanDefinition(FACTORY_BEAN);
            beans.registerBeanDefinition(FACTORY_BEAN, factory);
        }
    }
}
