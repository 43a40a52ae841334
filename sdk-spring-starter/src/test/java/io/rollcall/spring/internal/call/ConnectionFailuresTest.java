package io.rollcall.spring.internal.call;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.rollcall.call.AttemptFailure;
import io.rollcall.internal.failure.ConnectionFailures;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.netty.channel.AbortedException;

/** Tests exceptions of HTTP libraries that look like failures of the instance, but may not be. */
class ConnectionFailuresTest {

    @Test
    void treatsConnectionClosedBeforeRequestAsNotSent() {
        assertThat(ConnectionFailures.of(AbortedException.beforeSend())).isEqualTo(AttemptFailure.NOT_SENT);
        assertThat(ConnectionFailures.of(wrapLikeWebClient(AbortedException.beforeSend())))
                .isEqualTo(AttemptFailure.NOT_SENT);
    }

    @Test
    void treatsConnectionClosedLaterAsPossiblySent() {
        assertThat(ConnectionFailures.of(wrapLikeWebClient(new AbortedException(new ClosedChannelException()))))
                .isEqualTo(AttemptFailure.CONNECTION_LOST);
    }

    @Test
    void doesNotBlameInstanceIfHandlerBehindNettysParserThrows() {
        EmbeddedChannel channel =
                new EmbeddedChannel(new HttpClientCodec(), new SimpleChannelInboundHandler<HttpResponse>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, HttpResponse response) {
                        throw new IllegalArgumentException("from the application");
                    }
                });

        Throwable failure = catchThrowable(
                () -> channel.writeInbound(Unpooled.copiedBuffer("HTTP/1.1 204 No Content\r\n\r\n", US_ASCII)));
        channel.finishAndReleaseAll();

        assertThat(failure).hasMessage("from the application");
        assertThat(ConnectionFailures.of(failure)).isEqualTo(AttemptFailure.CANCELLED);
    }

    @Test
    void doesNotBlameInstanceIfValidHeadersExceedNettysLimit() {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpClientCodec());
        String response = "HTTP/1.1 204 No Content\r\nSet-Cookie: session=" + "x".repeat(9_000) + "\r\n\r\n";

        channel.writeInbound(Unpooled.copiedBuffer(response, US_ASCII));
        Throwable failure = channel.<HttpResponse>readInbound().decoderResult().cause();
        channel.finishAndReleaseAll();

        assertThat(failure).isInstanceOf(TooLongHttpHeaderException.class);
        assertThat(ConnectionFailures.of(wrapLikeWebClient(failure))).isEqualTo(AttemptFailure.CANCELLED);
    }

    @Test
    void allowsRetryIfBlockingClientWrapsFailureOfNettysParser() {
        EmbeddedChannel channel = new EmbeddedChannel(new HttpClientCodec());

        channel.writeInbound(Unpooled.copiedBuffer("Unsupported command: GET\r\n\r\n", US_ASCII));
        Throwable failure = channel.<HttpResponse>readInbound().decoderResult().cause();
        channel.finishAndReleaseAll();

        assertThat(ConnectionFailures.of(wrapLikeWebClient(failure))).isEqualTo(AttemptFailure.PROTOCOL_ERROR);
        assertThat(ConnectionFailures.of(new IOException(failure))).isEqualTo(AttemptFailure.CONNECTION_LOST);
    }

    /** Reactor Netty fails the incoming request body with this exception when the gateway's client disconnects. */
    @Test
    void doesNotBlameInstanceIfGatewayClientDisconnects() {
        assertThat(ConnectionFailures.of(new AbortedException("Connection has been closed")))
                .isEqualTo(AttemptFailure.CANCELLED);
    }

    /** Feign's default client throws this exception before it connects. */
    @Test
    void doesNotBlameInstanceIfHttpUrlConnectionRejectsPatch() throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://127.0.0.1/").toURL().openConnection();

        Throwable thrown = catchThrowable(() -> connection.setRequestMethod("PATCH"));

        assertThat(ConnectionFailures.of(thrown)).isEqualTo(AttemptFailure.CANCELLED);
    }

    /** The instance has responded, so its connection was not lost. */
    @Test
    void doesNotBlameInstanceIfHttpUrlConnectionCannotAuthenticate() {
        Throwable thrown = new HttpRetryException("cannot retry due to server authentication, in streaming mode", 401);

        assertThat(ConnectionFailures.of(thrown)).isEqualTo(AttemptFailure.CANCELLED);
    }

    private static WebClientRequestException wrapLikeWebClient(Throwable cause) {
        return new WebClientRequestException(
                cause, HttpMethod.POST, URI.create("http://user-service/"), new HttpHeaders());
    }
}
