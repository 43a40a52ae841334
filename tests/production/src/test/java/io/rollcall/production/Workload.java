package io.rollcall.production;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** The test application behind one address, as a process or as the pods of a Service. */
abstract class Workload {
    /** This client never retries, so it neither hides a failure nor repeats a POST. */
    private static final OkHttpClient HTTP = new OkHttpClient.Builder()
            .retryOnConnectionFailure(false)
            .readTimeout(Duration.ofMinutes(1))
            .build();

    /** An HTTP response. If the request failed, the status is 0 and the body describes the exception. */
    record Reply(int status, String body) {}

    /** Returns a request that uses a new connection. */
    abstract Request.Builder request(String path);

    /** Returns the lines that the application has printed so far. */
    abstract List<String> output();

    boolean isReady() {
        return get(ProductionPage.READINESS_PATH).status() == 200;
    }

    Reply get(String path) {
        return send(request(path));
    }

    Reply send(Request.Builder request) {
        try (Response response = HTTP.newCall(request.build()).execute()) {
            return new Reply(response.code(), response.body().string());
        } catch (IOException e) {
            return new Reply(0, e.toString());
        }
    }
}
