package io.rollcall.internal.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.call.AttemptFailure;
import java.net.SocketException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stack frames were recorded from Feign's default client, because only root can remove a route during a call. */
class UrlConnectionReconnectTest {

    @ParameterizedTest
    @CsvSource({
        "sun.net.www.protocol.http.HttpURLConnection, plainConnect, NOT_SENT",
        "sun.net.www.protocol.http.HttpURLConnection, followRedirect, CONNECTION_LOST",
        "sun.net.www.http.HttpClient, parseHTTP, CONNECTION_LOST"
    })
    void missingRouteMeansNotSentOnlyForFirstConnection(String type, String method, AttemptFailure expectedFailure) {
        SocketException thrown = new SocketException("Network is unreachable");
        thrown.setStackTrace(new StackTraceElement[] {
            new StackTraceElement("sun.nio.ch.Net", "connect0", null, -1), new StackTraceElement(type, method, null, -1)
        });

        assertThat(ConnectionFailures.of(thrown)).isEqualTo(expectedFailure);
    }
}
