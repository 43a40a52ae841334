package io.rollcall.internal.jdkclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpClient.Version;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse.ResponseInfo;
import java.util.List;
import java.util.Map;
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
        return HttpHeaders.of(headerMap(response), (name, value) -> true);
    }

    /** Returns the headers as the JDK's client reads them: with lowercase names, and with values in ISO-8859-1. */
    public static Map<String, List<String>> headerMap(Response response) {
        Map<String, List<String>> headers = response.headers().toMultimap();
        headers.values().forEach(values -> values.replaceAll(JdkResponseInfo::asLatin1));
        return headers;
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
