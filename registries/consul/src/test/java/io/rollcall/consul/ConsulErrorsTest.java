package io.rollcall.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.testing.process.ConsulAgent;
import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fails if a new Consul version changes an error message that {@link ConsulErrors} matches. */
@Tag("process")
class ConsulErrorsTest {
    private static final String REGISTER = "/v1/agent/service/register";
    private static final String SERVICE = "{\"Name\":\"orders\"}";

    /** A status code that does not identify the error, so that only the message can match. */
    private static final int SERVER_ERROR = 500;

    private static ConsulAgent agent;

    @BeforeAll
    static void start() {
        agent = ConsulAgent.withAcl();
    }

    @AfterAll
    static void stop() throws Exception {
        ConsulAgent.closeAll(agent);
    }

    @Test
    void recognizesMissingPermission() throws IOException {
        assertThat(errorOf(REGISTER, SERVICE, "")).matches(body -> ConsulErrors.isTokenRejected(SERVER_ERROR, body));
    }

    @Test
    void recognizesUnknownToken() throws IOException {
        assertThat(errorOf(REGISTER, SERVICE, "0b0b0b0b-1111-2222-3333-444444444444"))
                .matches(body -> ConsulErrors.isTokenRejected(SERVER_ERROR, body));
    }

    @Test
    void recognizesUnknownCheck() throws IOException {
        assertThat(errorOf("/v1/agent/check/update/missing", "{\"Status\":\"passing\"}", ""))
                .matches(ConsulErrors::isUnknownCheck);
    }

    private static String errorOf(String path, String json, String token) throws IOException {
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + agent.port() + path)
                .header(AclToken.HEADER, token)
                .put(RequestBody.create(json, MediaType.get("application/json")))
                .build();
        try (Response response = new OkHttpClient().newCall(request).execute()) {
            assertThat(response.isSuccessful()).isFalse();
            return response.body().string();
        }
    }
}
