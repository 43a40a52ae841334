package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests with the headers that browsers send. */
class CrossOriginCheckTest {
    private static final String JSON = "{\"serviceName\":\"orders\",\"ip\":\"127.0.0.66\",\"port\":80}";
    private static final String FORM = "serviceName=orders&ip=127.0.0.66&port=80&ephemeral=false";
    private static final String EUREKA =
            "{\"instance\":{\"instanceId\":\"e1\",\"app\":\"ORDERS\",\"hostName\":\"127.0.0.69\","
                    + "\"ipAddr\":\"127.0.0.69\",\"vipAddress\":\"orders\",\"status\":\"UP\","
                    + "\"port\":{\"$\":80,\"@enabled\":\"true\"},\"dataCenterInfo\":{\"@class\":\"com.netflix.appinfo.MyDataCenterInfo\",\"name\":\"MyOwn\"}}}";

    @AutoClose
    private final MockRegistry registry = MockRegistry.start();

    /**
     * Fault: Any web page that a developer opens can register instances in a local registry, because browsers send
     * forms and plain text without a CORS preflight.
     */
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "Origin: https://elsewhere.example",
                "Origin: http://127.0.0.1",
                "Origin: http://127.0.0.1:1",
                "Origin: null",
                "Origin: ",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate"
            })
    void rejectsCrossOriginWrites(String header) throws IOException {
        for (String sentHeader : new String[] {header, "none: "}) {
            int status = sentHeader.equals(header) ? 403 : 200;
            assertThat(post("/nacos/v1/ns/instance", "application/x-www-form-urlencoded", FORM, sentHeader))
                    .isEqualTo(status);
            assertThat(post("/nacos/v1/ns/instance?" + FORM, "text/plain", "", sentHeader))
                    .isEqualTo(status);
            assertThat(post("/eureka/apps/ORDERS", "text/plain", EUREKA, sentHeader))
                    .isEqualTo(status == 403 ? 403 : 204);
            assertThat(post("/services/register", "application/json", JSON, sentHeader))
                    .isEqualTo(status == 403 ? 403 : 201);
            assertThat(registry.instances().isEmpty()).isEqualTo(status == 403);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/services", "/services/orders/instances", "/eureka/apps", "/v1/health/service/orders"})
    void rejectsCrossOriginReads(String path) throws IOException {
        assertThat(status("GET " + path, "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: no-cors", ""))
                .isEqualTo(403);
        assertThat(status("GET " + path, "Sec-Fetch-Site: none", "")).isEqualTo(200);
    }

    @Test
    void allowsCrossSiteLinkToWebUi() throws IOException {
        assertThat(status("GET /", "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: navigate", ""))
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"http, same-origin", "https, same-origin", "HTTP, none"})
    void allowsSameOriginRequests(String scheme, String site) throws IOException {
        String sameOriginHeaders =
                "Origin: " + scheme + "://127.0.0.1:" + registry.port() + "\r\nSec-Fetch-Site: " + site;

        assertThat(post("/services/register", "application/json", JSON, sameOriginHeaders))
                .isEqualTo(201);
    }

    private int post(String path, String type, String body, String header) throws IOException {
        return status(
                "POST " + path, header + "\r\nContent-Type: " + type + "\r\nContent-Length: " + body.length(), body);
    }

    private int status(String request, String headers, String body) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", registry.port())) {
            socket.setSoTimeout(60_000);
            String host = "Host: 127.0.0.1:" + registry.port() + "\r\nConnection: close\r\n";
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\n" + host + headers + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return Integer.parseInt(response.substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
        }
    }
}
