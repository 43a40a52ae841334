package com.example.chat;

import java.io.Closeable;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** An application whose application.yaml is that of docs/integrations/ai-models.md. */
public final class Clients implements Supplier<Map<String, UnaryOperator<String>>>, Closeable {
    private final ConfigurableApplicationContext context;

    public Clients(String url) {
        // Six clients share one balancer, and the faults that the test injects for each would add up to an ejection.
        context = SpringApplication.run(
                Application.class,
                "--rollcall.registry=" + url,
                "--rollcall.services.llama.outlier-detection.enabled=false");
    }

    @SpringBootApplication
    public static class Application {}

    @Override
    public Map<String, UnaryOperator<String>> get() {
        Map<String, UnaryOperator<String>> clients = new HashMap<>();
        context.getBeansOfType(ChatModel.class).forEach((name, ai) -> {
            clients.put(name, ai::call);
            clients.put("first words: " + name, text -> ai.stream(text).blockFirst());
            clients.put("stream: " + name, text -> ai.stream(text).toStream().collect(Collectors.joining()));
        });
        return clients;
    }

    @Override
    public void close() {
        context.close();
    }
}
