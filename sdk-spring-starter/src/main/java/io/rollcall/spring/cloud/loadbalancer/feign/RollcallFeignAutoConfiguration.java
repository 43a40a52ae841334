package io.rollcall.spring.cloud.loadbalancer.feign;

import feign.Feign;
import io.rollcall.spring.cloud.loadbalancer.RollcallLoadBalancerAutoConfiguration;
import io.rollcall.spring.internal.call.BalancedServices;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.FeignLoadBalancerAutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Makes Rollcall balance and retry the calls of OpenFeign clients. */
@AutoConfiguration(
        after = {RollcallLoadBalancerAutoConfiguration.class, BlockingLoadBalancerClientAutoConfiguration.class},
        before = FeignLoadBalancerAutoConfiguration.class)
@ConditionalOnClass({Feign.class, FeignBlockingLoadBalancerClient.class})
@ConditionalOnBean({BalancedServices.class, LoadBalancerClient.class})
final class RollcallFeignAutoConfiguration {

    @Bean
    static FeignClientReplacement rollcallFeignClientReplacement(ConfigurableListableBeanFactory beans) {
        return new FeignClientReplacement(beans);
    }

    @Bean
    static FeignClientCapability rollcallFeignClientCapability(FeignClientReplacement replacement) {
        return new FeignClientCapability(replacement);
    }
}
