package io.rollcall.internal.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.Test;

/** Tests the classification of connect failures, using exceptions that are built like OkHttp's. */
class ConnectErrorsTest {

    @Test
    void distinguishesRefusalFromTimeout() {
        assertThat(ConnectErrors.isRefusal(connectFailure("Connection refused")))
                .isTrue();
        assertThat(ConnectErrors.isRefusal(connectFailure("Verbindungsaufbau abgelehnt")))
                .isTrue();

        assertThat(ConnectErrors.isRefusal(connectFailure("Connection timed out")))
                .isFalse();
        assertThat(ConnectErrors.isRefusal(new ConnectException("Connection timed out")))
                .isFalse();
        assertThat(ConnectErrors.isRefusal(new SocketTimeoutException("failed to connect after 2000ms")))
                .isFalse();
        assertThat(ConnectErrors.isRefusal(new NoRouteToHostException("No route to host")))
                .isFalse();
    }

    @Test
    void isRefusalOnlyIfAllAddressesRefuse() {
        IOException failure = connectFailure("Connection refused");
        failure.addSuppressed(connectFailure("Connection refused"));
        assertThat(ConnectErrors.isRefusal(failure)).isTrue();

        failure.addSuppressed(new SocketTimeoutException("failed to connect after 2000ms"));
        assertThat(ConnectErrors.isRefusal(failure)).isFalse();
    }

    @Test
    void refusalIsFoundAmongCauses() {
        Throwable wrapper =
                new IllegalStateException(new IOException("I/O error", connectFailure("Connection refused")));
        Exception cause = new Exception("b");
        Exception circularFailure = new Exception("a", cause);
        cause.initCause(circularFailure);

        assertThat(ConnectErrors.isRefusal(wrapper)).isTrue();
        assertThat(ConnectErrors.isRefusal(new IOException("I/O error"))).isFalse();
        assertThat(ConnectErrors.isRefusal(circularFailure)).isFalse();
    }

    @Test
    void nothingWasSentIfNoneOfTheFailuresHadAConnection() {
        IOException first = connectFailure("Connection refused");
        assertThat(ConnectErrors.hasOnlyConnectErrors(first)).isTrue();

        first.addSuppressed(new NoRouteToHostException("No route to host"));
        assertThat(ConnectErrors.hasOnlyConnectErrors(first)).isTrue();

        first.addSuppressed(new SocketException("Connection reset"));
        assertThat(ConnectErrors.hasOnlyConnectErrors(new IllegalStateException(first)))
                .isFalse();
    }

    /** Builds the exception as OkHttp does. */
    private static IOException connectFailure(String cause) {
        IOException failure = new ConnectException("Failed to connect to users/10.0.0.1:80");
        failure.initCause(new ConnectException(cause));
        return failure;
    }
}
