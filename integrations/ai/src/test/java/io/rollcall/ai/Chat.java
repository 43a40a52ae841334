package io.rollcall.ai;

import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionChunk;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import io.rollcall.Rollcall;

/** Sends chat requests with openai-java. */
final class Chat {
    private Chat() {}

    static OpenAIOkHttpClient.Builder client(Rollcall rollcall) {
        return OpenAIOkHttpClient.builder()
                .okHttpClient(Models.httpClient(rollcall))
                .baseUrl("http://llama/v1")
                .apiKey("none");
    }

    static ChatCompletionCreateParams.Builder request(String text) {
        return ChatCompletionCreateParams.builder().model("m").addUserMessage(text);
    }

    static String send(OpenAIClient ai, String text) {
        return send(ai, request(text).build());
    }

    static String send(OpenAIClient ai, ChatCompletionCreateParams request) {
        return ai.chat()
                .completions()
                .create(request)
                .choices()
                .get(0)
                .message()
                .content()
                .orElseThrow();
    }

    static String text(ChatCompletionChunk chunk) {
        return chunk.choices().get(0).delta().content().orElseThrow();
    }
}
