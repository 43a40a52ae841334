package io.rollcall.spring.internal.call;

import java.util.function.UnaryOperator;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;

/**
 * Replaces each {@code @LoadBalanced} bean of a given type with a customized version. This post-processor runs after
 * Spring Cloud has added its interceptor or filter.
 */
public class LoadBalancedBeans<T> implements BeanPostProcessor {
    private final Class<T> type;
    private final ListableBeanFactory beans;
    private final UnaryOperator<T> customizer;

    public LoadBalancedBeans(Class<T> type, ListableBeanFactory beans, UnaryOperator<T> customizer) {
        this.type = type;
        this.beans = beans;
        this.customizer = customizer;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return type.isInstance(bean) && beans.findAnnotationOnBean(name, LoadBalanced.class) != null
                ? customizer.apply(type.cast(bean))
                : bean;
    }
}
