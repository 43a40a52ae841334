package io.rollcall.spring.cloud.loadbalancer.clients;

import java.net.URI;
import java.nio.file.Path;
import org.springframework.core.io.FileSystemResource;
import org.springframework.http.MediaType;
import org.springframework.web.reactive.function.client.WebClient;

class Uploads {
    static WebClient.ResponseSpec uploadFile(WebClient client, URI url, Path file) {
        return client.put()
                .uri(url)
                .contentType(MediaType.APPLICATION_OCTET_STREAM)
                .bodyValue(new FileSystemResource(file))
                .retrieve();
    }
}
