package io.rollcall.benchmarks.overload;

import io.rollcall.http.RollcallHeaders;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/** A caller that uses plain OkHttp to call the instance that a {@link Picker} selects. */
record PickingCaller(String name, Picker picker, OkHttpClient client) implements Caller {
    PickingCaller(String name, Picker picker) {
        this(
                name,
                picker,
                new OkHttpClient.Builder()
                        .callTimeout(CALL_TIMEOUT)
                        .connectionPool(new ConnectionPool(256, 15, TimeUnit.SECONDS))
                        .build());
    }

    @Override
    public void update(List<Integer> ports) {
        picker.update(ports);
    }

    @Override
    public int call(String path) throws IOException {
        Picker.Picked pick = picker.pick();
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + pick.port() + path)
                .build();
        try (Response response = client.newCall(request).execute()) {
            response.body().bytes();
            pick.onLoadReport(response.header(RollcallHeaders.LOAD_METRICS));
            return response.code();
        }
    }

    @Override
    public void close() {
        client.connectionPool().evictAll();
        client.dispatcher().executorService().shutdown();
    }
}
