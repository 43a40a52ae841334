package com.example.chat;

import com.anthropic.client.AnthropicClient;
import com.anthropic.client.okhttp.AnthropicOkHttpClient;
import com.anthropic.models.messages.MessageCreateParams;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import dev.langchain4j.http.client.jdk.JdkHttpClientBuilder;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.openai.OpenAiChatModel;
import io.rollcall.Rollcall;
import io.rollcall.ai.AnthropicHttpClient;
import io.rollcall.ai.Models;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Each comment is replaced by the example under that heading of docs/integrations/ai-models.md. */
public final class Clients implements Supplier<Map<String, UnaryOperator<String>>>, Closeable {
    private final List<Rollcall> rollcalls = new ArrayList<>();
    private final Map<String, UnaryOperator<String>> clients;

    public Clients(String url) {
        clients = Map.of("stream: openai-java", openAi(url), "stream: anthropic-java", anthropic(url), "langchain4j", langChain4j(url));
    }

    private UnaryOperator<String> openAi(String url) {
        /* openai-java */
        rollcalls.add(rollcall);
        return text -> {
            var request = ChatCompletionCreateParams.builder().model("m").addUserMessage(text).build();
            try (var response = ai.chat().completions().createStreaming(request)) {
                return response.stream()
                        .flatMap(chunk -> chunk.choices().stream())
                        .flatMap(choice -> choice.delta().content().stream())
                        .collect(Collectors.joining());
            }
        };
    }

    private UnaryOperator<String> anthropic(String url) {
        /* anthropic-java */
        rollcalls.add(rollcall);
        return text -> {
            var request = MessageCreateParams.builder().model("m").maxTokens(9).addUserMessage(text).build();
            try (var response = ai.messages().createStreaming(request)) {
                return response.stream()
                        .flatMap(event -> event.contentBlockDelta().stream())
                        .flatMap(event -> event.delta().text().stream())
                        .map(delta -> delta.text())
                        .collect(Collectors.joining());
            }
        };
    }

    private UnaryOperator<String> langChain4j(String url) {
        /* LangChain4j */
        rollcalls.add(rollcall);
        return ai::chat;
    }

    @Override
    public Map<String, UnaryOperator<String>> get() {
        return clients;
    }

    @Override
    public void close() {
        rollcalls.forEach(Rollcall::close);
    }
}
