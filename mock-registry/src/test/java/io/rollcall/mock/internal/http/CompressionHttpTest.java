package io.rollcall.mock.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.instance.RegistrationRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressionHttpTest {
    private static final String LIST = "/services/orders/instances";

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    private final Api api = Api.of(registry);

    @BeforeEach
    void registerTwenty() {
        for (int i = 10; i < 30; i++) {
            register("o-" + i);
        }
    }

    private void register(String id) {
        registry.register(RegistrationRequest.of("orders", "10.0.0.1", 80)
                .id(id)
                .metadata("version", "1.4.0")
                .build());
    }

    private HttpURLConnection open(String path, String acceptEncoding) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) registry.uri().resolve(path).toURL().openConnection();
        connection.setRequestProperty("Accept-Encoding", acceptEncoding);
        return connection;
    }

    @Test
    void compressesLargeListBelow25Percent() throws IOException {
        HttpURLConnection connection = open(LIST, "br, gzip;q=0.5");
        byte[] gzipBody = connection.getInputStream().readAllBytes();
        String plainBody = api.get(LIST).body();

        assertThat(connection.getContentEncoding()).isEqualTo("gzip");
        assertThat(gzipBody).hasSizeLessThan(plainBody.length() / 4);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(gzipBody)).readAllBytes())
                .isEqualTo(plainBody.getBytes(UTF_8));
    }

    @Test
    void compressedListHasDifferentEtag() throws IOException {
        String gzipTag = open(LIST, "gzip").getHeaderField("ETag");
        String plainTag = api.get(LIST).header("ETag");

        assertThat(gzipTag).isNotEqualTo(plainTag);
        HttpURLConnection revalidation = open(LIST, "gzip");
        revalidation.setRequestProperty("If-None-Match", gzipTag);
        assertThat(revalidation.getResponseCode()).isEqualTo(304);
    }

    @ParameterizedTest
    @ValueSource(strings = {"identity", "gzip;q=0", "br"})
    void compressesOnlyIfClientAcceptsGzip(String acceptEncoding) throws IOException {
        assertThat(open(LIST, acceptEncoding).getContentEncoding()).isNull();
        try (EventStream stream =
                EventStream.open(registry.uri(), "service=orders", "Accept-Encoding", acceptEncoding)) {
            assertThat(stream.next().instanceIds()).hasSize(20);
        }
    }

    @Test
    void compressesEventsAsOneGzipStream() throws IOException {
        HttpURLConnection connection = open("/services/events?service=orders&changes=true", "gzip");
        assertThat(connection.getContentEncoding()).isEqualTo("gzip");
        connection.setReadTimeout(10_000);
        GZIPInputStream stream = new GZIPInputStream(connection.getInputStream());
        assertThat(readUntil(stream, "]}\n\n")).contains("event: snapshot", "o-10", "o-29");

        register("o-99");
        assertThat(readUntil(stream, "]}\n\n"))
                .contains("event: changes", "o-99")
                .doesNotContain("o-10");

        registry.stop();
        assertThat(new String(stream.readAllBytes(), UTF_8)).endsWith("retry: 1000\n\n"); // Also verifies the checksum.
    }

    private static String readUntil(GZIPInputStream stream, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            text.append((char) stream.read());
        }
        return text.toString();
    }
}
