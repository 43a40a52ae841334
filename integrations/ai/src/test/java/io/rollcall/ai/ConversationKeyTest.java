package io.rollcall.ai;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConversationKeyTest {
    private static final String FIRST_MESSAGE = "{'role': 'user', 'content': 'hello'}";
    private static final String LATER_MESSAGES =
            ", {'role': 'assistant', 'content': 'hi'}, {'role': 'user', 'content': 'again'}";

    @Test
    void keepsKeyWhenConversationGrows() throws IOException {
        String system = "{'role': 'system', 'content': 'be brief'}, ";

        assertThat(key("{'messages': [" + system + FIRST_MESSAGE + LATER_MESSAGES
                        + "], 'model': 'm', 'temperature': 0.5}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + system + FIRST_MESSAGE + "], 'model': 'm', 'temperature': 0.2}"));
    }

    /** Long conversations benefit most from the prefix cache, and openai-java writes the model field last. */
    @Test
    void keepsKeyWhenConversationExceedsOneMegabyte() throws IOException {
        String laterMessage = ", {'role': 'assistant', 'content': '" + "x".repeat(2 << 20) + "'}";

        assertThat(key("{'messages': [" + FIRST_MESSAGE + laterMessage + "], 'model': 'm', 'tools': [{'name': 't'}]}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + FIRST_MESSAGE + "], 'model': 'm', 'tools': [{'name': 't'}]}"));
    }

    @Test
    void keepsKeyWhenCacheControlMovesToNewestMessage() throws IOException {
        String markedMessage = "{'content': [{'type': 'text', 'text': 'hello', 'cache_control':"
                + " {'type': 'ephemeral', 'ttl': '1h'}}], 'role': 'user'}";

        assertThat(key("{'messages': [" + FIRST_MESSAGE + LATER_MESSAGES + "], 'model': 'm', 'system': 's'}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + markedMessage + "], 'model': 'm', 'system': 's'}"));
    }

    @Test
    void changesWhenAnyConstantPartDiffers() throws IOException {
        assertThat(new String[] {
                    key("{'model': 'm', 'system': 's', 'messages': [" + FIRST_MESSAGE + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'n', 'system': 's', 'messages': [" + FIRST_MESSAGE + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'm', 'system': 'z', 'messages': [" + FIRST_MESSAGE + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'm', 'system': 's', 'messages': [" + FIRST_MESSAGE + "], 'tools': [{'name': 'u'}]}"),
                    key("{'model': 'm', 'system': 's', 'messages': [{'role': 'user', 'content': 'other'}]}"),
                })
                .doesNotHaveDuplicates()
                .doesNotContainNull();
    }

    @Test
    void usesPromptCacheKeyIfPresent() throws IOException {
        assertThat(key("{'model': 'm', 'input': 'hello', 'prompt_cache_key': 'k'}"))
                .isNotNull()
                .isEqualTo(key("{'model': 'm', 'input': 'again', 'prompt_cache_key': 'k'}"))
                .isNotEqualTo(key("{'model': 'm', 'input': 'hello', 'prompt_cache_key': 'j'}"));
    }

    @Test
    void returnsKeyOnlyForInferenceRequests() throws IOException {
        assertThat(key("{'model': 'm', 'training_file': 'f'}")).isNull();
        assertThat(key("{'input_file_id': 'f'}")).isNull();
        assertThat(key("no JSON")).isNull();
        assertThat(key("")).isNull();
    }

    /** The user's text follows an image, and openai-java writes the model field last. */
    @Test
    void keepsKeyWhenMoreImagesFollow() throws IOException {
        String imageRequest =
                "{'messages': [{'role': 'user', 'content': [" + image(6 << 20) + ", {'text': 'what is it?'}]}";
        String laterMessage = ", {'role': 'user', 'content': [" + image(3 << 20) + "]}";

        assertThat(key(imageRequest + laterMessage + "], 'model': 'm'}"))
                .isNotNull()
                .isEqualTo(key(imageRequest + "], 'model': 'm'}"))
                .isNotEqualTo(key(imageRequest.replace("what", "where") + "], 'model': 'm'}"));
    }

    @Test
    void parsesStringsWithQuotesAndBackslashes() throws IOException {
        String escapedMessage = "{'role': 'user', 'content': 'a ~', ~~'}";

        assertThat(key("{'model': 'm', 'messages': [" + escapedMessage + LATER_MESSAGES + "]}"))
                .isNotNull()
                .isEqualTo(key("{'model': 'm', 'messages': [" + escapedMessage + "]}"))
                .isNotEqualTo(key("{'model': 'm', 'messages': [" + FIRST_MESSAGE + "]}"));
    }

    /** Sixteen concurrent requests with images would otherwise exhaust a small heap. */
    @Test
    void allocatesLessMemoryThanLongestString() throws IOException {
        int length = 7 << 20;
        String prefix = "{'model': 'm', 'messages': [{'role': 'user', 'content': '";
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long initialBytes = threads.getCurrentThreadAllocatedBytes();

        assertThat(key(prefix, length, "'}]}")).isNotNull();

        assertThat(threads.getCurrentThreadAllocatedBytes() - initialBytes).isLessThan(length);
    }

    private static String image(int length) {
        return "{'type': 'image_url', 'image_url': {'url': 'data:image/png;base64," + "A".repeat(length) + "'}}";
    }

    /** Returns the key of {@code json}, in which {@code '} stands for a quote and {@code ~} for a backslash. */
    private static @Nullable String key(String json) throws IOException {
        return ConversationKey.of(RequestBody.create(json(json), null));
    }

    /**
     * Returns the key of a body that has {@code length} more bytes after {@code prefix} and is written in small chunks.
     */
    private static @Nullable String key(String prefix, int length, String suffix) throws IOException {
        byte[] part = "x".repeat(1 << 10).getBytes(StandardCharsets.US_ASCII);
        return ConversationKey.of(new RequestBody() {
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.writeUtf8(json(prefix));
                for (int written = 0; written < length; written += part.length) {
                    sink.write(part);
                }
                sink.writeUtf8(json(suffix));
            }
        });
    }

    private static String json(String text) {
        return text.replace('\'', '"').replace('~', '\\');
    }
}
