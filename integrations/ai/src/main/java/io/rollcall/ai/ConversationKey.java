package io.rollcall.ai;

import java.io.IOException;
import java.io.OutputStream;
import java.util.BitSet;
import java.util.Set;
import okhttp3.RequestBody;
import okio.Buffer;
import okio.BufferedSink;
import okio.ByteString;
import okio.HashingSink;
import okio.Okio;
import org.jspecify.annotations.Nullable;

/**
 * Computes a hash that identifies a conversation with a model. Only the parts that stay constant as the conversation
 * grows are hashed. These parts are the model, the system prompt, the tools, and the messages up to the first user
 * message. If the request has OpenAI's {@code prompt_cache_key}, that key is hashed instead.
 *
 * <p>Only the JSON string values are hashed, without the JSON structure. The structure is not stable, because
 * Anthropic's format restructures a message when a newer message follows. Strings are hashed incrementally, because an
 * embedded image can be several megabytes long. Not thread-safe.
 */
final class ConversationKey extends OutputStream {
    private static final int KEY_LENGTH = 16;
    /**
     * Only this many bytes of each JSON string are buffered. All relevant field names and cache keys are shorter than
     * this limit.
     */
    private static final int MAX_STRING_BYTES = 1_024;

    private static final Set<String> CONSTANT_FIELDS = Set.of("model", "system", "instructions", "tools");
    private static final Set<String> MESSAGE_FIELDS = Set.of("messages", "input", "prompt");
    /**
     * The JSON fields that are not hashed. These fields occur in {@code cache_control}. Clients move
     * {@code cache_control} to the newest message on each turn, so hashing these fields would change the key.
     */
    private static final Set<String> IGNORED_FIELDS = Set.of("type", "ttl");

    private final HashingSink hash = HashingSink.sha256(Okio.blackhole());
    private final BufferedSink hashInput = Okio.buffer(hash);
    /** The first bytes of the JSON string that is being read. */
    private final Buffer stringPrefix = new Buffer();
    /** Has one bit per nesting depth. The bit is set inside a JSON object, and clear inside a JSON array. */
    private final BitSet objectDepths = new BitSet();

    private int depth;
    private boolean inString;
    private boolean isEscaped;
    private boolean inFieldName;
    private String topLevelField = "";
    private String fieldName = "";
    private boolean hasModel;
    private boolean hasMessages;
    private boolean sawUserRole;
    private boolean pastFirstUserMessage;
    private @Nullable String promptCacheKey;

    private ConversationKey() {}

    /** Returns the conversation key, or null if {@code body} is not an inference request. */
    static @Nullable String of(RequestBody body) throws IOException {
        ConversationKey key = new ConversationKey();
        try (BufferedSink sink = Okio.buffer(Okio.sink(key))) {
            body.writeTo(sink);
        }
        return key.computeKey();
    }

    private @Nullable String computeKey() throws IOException {
        if (!hasModel || !hasMessages) {
            return null;
        }
        hashInput.flush();
        ByteString digest = promptCacheKey == null
                ? hash.hash()
                : ByteString.encodeUtf8(promptCacheKey).sha256();
        return digest.hex().substring(0, KEY_LENGTH);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int end = offset + length;
        for (int i = offset; i < end; i++) {
            if (inString) {
                i = readString(bytes, i, end);
            } else {
                readStructuralByte(bytes[i]);
            }
        }
    }

    private void readStructuralByte(byte character) {
        switch (character) {
            case '{', '[' -> {
                inFieldName = character == '{';
                objectDepths.set(++depth, inFieldName);
            }
            case '}', ']' -> {
                depth = Math.max(0, depth - 1);
                pastFirstUserMessage |= sawUserRole && depth == 2;
            }
            case ',' -> inFieldName = objectDepths.get(depth);
            case ':' -> inFieldName = false;
            case '"' -> inString = true;
            default -> {}
        }
    }

    /** Consumes part of a string. Returns the index of the closing quote, or {@code end} if the string continues. */
    private int readString(byte[] bytes, int start, int end) throws IOException {
        int i = start;
        while (i < end && (isEscaped || bytes[i] != '"')) {
            isEscaped = !isEscaped && bytes[i] == '\\';
            i++;
        }
        stringPrefix.write(bytes, start, (int) Math.min(i - start, MAX_STRING_BYTES - stringPrefix.size()));
        if (shouldHash()) {
            hashInput.write(bytes, start, i - start);
        }
        if (i < end) {
            inString = false;
            onStringEnd(stringPrefix.readUtf8());
        }
        return i;
    }

    private boolean shouldHash() {
        return !inFieldName
                && !isRole()
                && !IGNORED_FIELDS.contains(fieldName)
                && (CONSTANT_FIELDS.contains(topLevelField)
                        || (MESSAGE_FIELDS.contains(topLevelField) && !pastFirstUserMessage));
    }

    private boolean isRole() {
        return depth == 3 && fieldName.equals("role") && MESSAGE_FIELDS.contains(topLevelField);
    }

    private void onStringEnd(String text) throws IOException {
        if (inFieldName) {
            fieldName = text;
            topLevelField = depth == 1 ? fieldName : topLevelField;
            hasModel |= topLevelField.equals("model");
            hasMessages |= MESSAGE_FIELDS.contains(topLevelField);
        } else if (isRole()) {
            sawUserRole |= text.equals("user");
        } else if (topLevelField.equals("prompt_cache_key")) {
            promptCacheKey = text;
        } else if (shouldHash()) {
            hashInput.writeByte(0);
        }
    }
}
