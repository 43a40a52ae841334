package io.rollcall.spring.cloud.gateway;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.gateway.config.GatewayAutoConfiguration;

/**
 * Gives Gateway's WebSocket filter a {@link GatewayWebSocketClient} around the client that the filter would have
 * received. Replacing the client bean would break applications that inject the bean by its class. Recreating the filter
 * would lose its settings, such as the allowed origins. This class is stateless.
 */
class WebSocketClientInjector implements BeanFactoryPostProcessor {
    private static final String FILTER_BEAN = "websocketRoutingFilter";

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(FILTER_BEAN)) {
            return;
        }
        BeanDefinition filter = beans.getBeanDefinition(FILTER_BEAN);
        if (GatewayAutoConfiguration.class.getName().equals(filter.getFactoryBeanName())
                && !filter.hasConstructorArgumentValues()) {
            RootBeanDefinition client = new RootBeanDefinition(GatewayWebSocketClient.class);
            client.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
            filter.getConstructorArgumentValues().addIndexedArgumentValue(0, client);
        }
    }
}
