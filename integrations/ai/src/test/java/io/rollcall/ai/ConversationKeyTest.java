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
    private static final String FIRST = "{'role': 'user', 'content': 'hello'}";
    private static final String REST = ", {'role': 'assistant', 'content': 'hi'}, {'role': 'user', 'content': 'again'}";

    @Test
    void staysWhileTheConversationGrows() throws IOException {
        String system = "{'role': 'system', 'content': 'be brief'}, ";

        assertThat(key("{'messages': [" + system + FIRST + REST + "], 'model': 'm', 'temperature': 0.5}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + system + FIRST + "], 'model': 'm', 'temperature': 0.2}"));
    }

    /** Long conversations benefit most from the prefix cache, and openai-java writes the model field last. */
    @Test
    void staysWhileTheConversationGrowsBeyondAMegabyte() throws IOException {
        String more = ", {'role': 'assistant', 'content': '" + "x".repeat(2 << 20) + "'}";

        assertThat(key("{'messages': [" + FIRST + more + "], 'model': 'm', 'tools': [{'name': 't'}]}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + FIRST + "], 'model': 'm', 'tools': [{'name': 't'}]}"));
    }

    @Test
    void staysWhenAnthropicsCacheMarkMovesToTheNewestMessage() throws IOException {
        String marked = "{'content': [{'type': 'text', 'text': 'hello', 'cache_control':"
                + " {'type': 'ephemeral', 'ttl': '1h'}}], 'role': 'user'}";

        assertThat(key("{'messages': [" + FIRST + REST + "], 'model': 'm', 'system': 's'}"))
                .isNotNull()
                .isEqualTo(key("{'messages': [" + marked + "], 'model': 'm', 'system': 's'}"));
    }

    @Test
    void changesWhenAnyConstantPartDiffers() throws IOException {
        assertThat(new String[] {
                    key("{'model': 'm', 'system': 's', 'messages': [" + FIRST + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'n', 'system': 's', 'messages': [" + FIRST + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'm', 'system': 'z', 'messages': [" + FIRST + "], 'tools': [{'name': 't'}]}"),
                    key("{'model': 'm', 'system': 's', 'messages': [" + FIRST + "], 'tools': [{'name': 'u'}]}"),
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
    void staysWhenMorePicturesFollow() throws IOException {
        String shown = "{'messages': [{'role': 'user', 'content': [" + picture(6 << 20) + ", {'text': 'what is it?'}]}";
        String more = ", {'role': 'user', 'content': [" + picture(3 << 20) + "]}";

        assertThat(key(shown + more + "], 'model': 'm'}"))
                .isNotNull()
                .isEqualTo(key(shown + "], 'model': 'm'}"))
                .isNotEqualTo(key(shown.replace("what", "where") + "], 'model': 'm'}"));
    }

    @Test
    void parsesStringsWithQuotesAndBackslashes() throws IOException {
        String quoting = "{'role': 'user', 'content': 'a ~', ~~'}";

        assertThat(key("{'model': 'm', 'messages': [" + quoting + REST + "]}"))
                .isNotNull()
                .isEqualTo(key("{'model': 'm', 'messages': [" + quoting + "]}"))
                .isNotEqualTo(key("{'model': 'm', 'messages': [" + FIRST + "]}"));
    }

    /** Sixteen concurrent requests with images would otherwise exhaust a small heap. */
    @Test
    void takesLessMemoryThanTheLongestText() throws IOException {
        int length = 7 << 20;
        String begin = "{'model': 'm', 'messages': [{'role': 'user', 'content': '";
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(key(begin, length, "'}]}")).isNotNull();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(length);
    }

    private static String picture(int length) {
        return "{'type': 'image_url', 'image_url': {'url': 'data:image/png;base64," + "A".repeat(length) + "'}}";
    }

    /** Returns the key of {@code json}, in which {@code '} stands for a quote and {@code ~} for a backslash. */
    private static @Nullable String key(String json) throws IOException {
        return ConversationKey.of(RequestBody.create(json(json), null));
    }

    /**
     * Returns the key of a body that has {@code length} more bytes after {@code begin} and is written in small chunks.
     */
    private static @Nullable String key(String begin, int length, String end) throws IOException {
        byte[] part = "x".repeat(1 << 10).getBytes(StandardCharsets.US_ASCII);
        return ConversationKey.of(new RequestBody() {
            @Override
            public @Nullable MediaType contentType() {
                return null;
            }

            @Override
            public void writeTo(BufferedSink sink) throws IOException {
                sink.writeUtf8(json(begin));
                for (int written = 0; written < length; written += part.length) {
                    sink.write(part);
                }
                sink.writeUtf8(json(end));
            }
        });
    }

    private static String json(String text) {
        return text.replace('\'', '"').replace('~', '\\');
    }
}
