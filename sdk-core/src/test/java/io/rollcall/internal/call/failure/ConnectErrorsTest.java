package io.rollcall.internal.call.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the classification of connect failures, using exceptions that are built like OkHttp's. */
class ConnectErrorsTest {

    @Test
    @Tag("F36")
    void refusedIsNotTimedOut() {
        assertThat(ConnectErrors.isRefusal(failed("Connection refused"))).isTrue();
        assertThat(ConnectErrors.isRefusal(failed("Verbindungsaufbau abgelehnt")))
                .isTrue();

        assertThat(ConnectErrors.isRefusal(failed("Connection timed out"))).isFalse();
        assertThat(ConnectErrors.isRefusal(new ConnectException("Connection timed out")))
                .isFalse();
        assertThat(ConnectErrors.isRefusal(new SocketTimeoutException("failed to connect after 2000ms")))
                .isFalse();
        assertThat(ConnectErrors.isRefusal(new NoRouteToHostException("No route to host")))
                .isFalse();
    }

    @Test
    @Tag("F36")
    void allAddressesHaveToRefuse() {
        IOException refused = failed("Connection refused");
        refused.addSuppressed(failed("Connection refused"));
        assertThat(ConnectErrors.isRefusal(refused)).isTrue();

        refused.addSuppressed(new SocketTimeoutException("failed to connect after 2000ms"));
        assertThat(ConnectErrors.isRefusal(refused)).isFalse();
    }

    @Test
    @Tag("F36")
    void refusalIsFoundAmongCauses() {
        Throwable wrapped = new IllegalStateException(new IOException("I/O error", failed("Connection refused")));
        Exception cause = new Exception("b");
        Exception circle = new Exception("a", cause);
        cause.initCause(circle);

        assertThat(ConnectErrors.isRefusal(wrapped)).isTrue();
        assertThat(ConnectErrors.isRefusal(new IOException("I/O error"))).isFalse();
        assertThat(ConnectErrors.isRefusal(circle)).isFalse();
    }

    @Test
    void nothingWasSentIfNoneOfTheFailuresHadAConnection() {
        IOException first = failed("Connection refused");
        assertThat(ConnectErrors.isWholeCauseOf(first)).isTrue();

        first.addSuppressed(new NoRouteToHostException("No route to host"));
        assertThat(ConnectErrors.isWholeCauseOf(first)).isTrue();

        first.addSuppressed(new SocketException("Connection reset"));
        assertThat(ConnectErrors.isWholeCauseOf(new IllegalStateException(first)))
                .isFalse();
    }

    /** Builds the exception as OkHttp does. */
    private static IOException failed(String cause) {
        IOException failed = new ConnectException("Failed to connect to users/10.0.0.1:80");
        failed.initCause(new ConnectException(cause));
        return failed;
    }
}
