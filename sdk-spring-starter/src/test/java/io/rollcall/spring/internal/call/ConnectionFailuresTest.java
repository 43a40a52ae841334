package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import io.rollcall.internal.call.failure.ConnectionFailures;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.netty.channel.AbortedException;

/** Tests the exceptions that Reactor Netty throws for a closed pooled connection. None is an {@code IOException}. */
class ConnectionFailuresTest {

    @Test
    void treatsConnectionClosedBeforeRequestAsNotSent() {
        assertThat(ConnectionFailures.of(AbortedException.beforeSend())).isEqualTo(AttemptFailure.NOT_SENT);
        assertThat(ConnectionFailures.of(ofWebClient(AbortedException.beforeSend())))
                .isEqualTo(AttemptFailure.NOT_SENT);
    }

    @Test
    void treatsConnectionClosedLaterAsPossiblySent() {
        assertThat(ConnectionFailures.of(ofWebClient(new AbortedException(new ClosedChannelException()))))
                .isEqualTo(AttemptFailure.BROKEN);
    }

    /** Reactor Netty fails the incoming request body with this exception when the gateway's client disconnects. */
    @Test
    void doesNotBlameInstanceIfGatewayClientDisconnects() {
        assertThat(ConnectionFailures.of(new AbortedException("Connection has been closed")))
                .isEqualTo(AttemptFailure.CALLER);
    }

    private static WebClientRequestException ofWebClient(Throwable cause) {
        return new WebClientRequestException(
                cause, HttpMethod.POST, URI.create("http://user-service/"), new HttpHeaders());
    }
}
