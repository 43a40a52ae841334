package io.rollcall.spring.cloud.gateway.mvc;

import jakarta.websocket.ContainerProvider;
import jakarta.websocket.WebSocketContainer;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.gateway.server.mvc.filter.HttpHeadersFilter.RequestHttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.websocket.GatewayMvcWebSocketAutoConfiguration;
import org.springframework.cloud.gateway.server.mvc.websocket.WebSocketProxyHandlerFunction;
import org.springframework.cloud.gateway.server.mvc.websocket.WebSocketProxyProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.server.support.DefaultHandshakeHandler;
import org.springframework.web.socket.server.support.OriginHandshakeInterceptor;

/** Balances the WebSocket routes of Spring Cloud Gateway Server MVC, which bypass the ProxyExchange. */
@AutoConfiguration(after = {RollcallGatewayMvcAutoConfiguration.class, GatewayMvcWebSocketAutoConfiguration.class})
@ConditionalOnClass({WebSocketProxyHandlerFunction.class, StandardWebSocketClient.class})
@ConditionalOnBean(value = MvcGatewayCallStarter.class, name = "webSocketProxyHandlerFunction")
final class RollcallGatewayWebSocketAutoConfiguration {

    /** Recreates Gateway's handler bean, because Gateway offers no other way to replace the WebSocket client. */
    @Bean
    @Primary
    WebSocketProxyHandlerFunction rollcallWebSocketHandlerFunction(
            WebSocketProxyProperties properties, ObjectProvider<RequestHttpHeadersFilter> filters) {
        int maxMessageBytes = (int) properties.getMaxMessageSize().toBytes();
        WebSocketContainer container = ContainerProvider.getWebSocketContainer();
        container.setDefaultMaxTextMessageBufferSize(maxMessageBytes);
        container.setDefaultMaxBinaryMessageBufferSize(maxMessageBytes);
        OriginHandshakeInterceptor origins = new OriginHandshakeInterceptor(properties.getAllowedOrigins());
        origins.setAllowedOriginPatterns(properties.getAllowedOriginPatterns());
        return new WebSocketProxyHandlerFunction(
                new BalancedWebSocketClient(new StandardWebSocketClient(container)),
                new DefaultHandshakeHandler(),
                List.of(origins),
                filters,
                properties);
    }
}
