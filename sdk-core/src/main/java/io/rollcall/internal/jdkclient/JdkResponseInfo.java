package io.rollcall.internal.jdkclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpClient.Version;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse.ResponseInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import okhttp3.Headers;
import okhttp3.Protocol;
import okhttp3.Response;

/** The status and headers of a response whose body has not been read yet. */
public record JdkResponseInfo(Response response) implements ResponseInfo {

    @Override
    public int statusCode() {
        return response.code();
    }

    @Override
    public HttpHeaders headers() {
        return headersOf(response);
    }

    @Override
    public Version version() {
        return versionOf(response);
    }

    static HttpHeaders headersOf(Response response) {
        Map<String, List<String>> headers = new HashMap<>();
        forEachHeader(
                response,
                (name, value) ->
                        headers.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
        return HttpHeaders.of(headers, (name, value) -> true);
    }

    /** Passes on the headers as the JDK's client reads them: with lowercase names, and with values in ISO-8859-1. */
    public static void forEachHeader(Response response, BiConsumer<String, String> action) {
        Headers headers = response.headers();
        for (int i = 0; i < headers.size(); i++) {
            action.accept(headers.name(i).toLowerCase(Locale.ROOT), asLatin1(headers.value(i)));
        }
    }

    /** Undoes OkHttp's decoding as UTF-8. If the bytes were not valid UTF-8, they cannot be restored. */
    private static String asLatin1(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (value.charAt(i) >= 0x80) {
                return value.contains("\ufffd") ? value : new String(value.getBytes(UTF_8), ISO_8859_1);
            }
        }
        return value;
    }

    static Version versionOf(Response response) {
        boolean isHttp2 = response.protocol() == Protocol.HTTP_2 || response.protocol() == Protocol.H2_PRIOR_KNOWLEDGE;
        return isHttp2 ? Version.HTTP_2 : Version.HTTP_1_1;
    }
}
