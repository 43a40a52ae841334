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
    private static final int DIGITS = 16;
    /**
     * Only this many bytes of each JSON string are buffered. All relevant field names and cache keys are shorter than
     * this limit.
     */
    private static final int MAX_STRING_BYTES = 1_024;

    private static final Set<String> CONSTANT = Set.of("model", "system", "instructions", "tools");
    private static final Set<String> MESSAGES = Set.of("messages", "input", "prompt");
    /**
     * The JSON fields that are not hashed. These fields occur in {@code cache_control}. Clients move
     * {@code cache_control} to the newest message on each turn, so hashing these fields would change the key.
     */
    private static final Set<String> LABELS = Set.of("type", "ttl");

    private final HashingSink hash = HashingSink.sha256(Okio.blackhole());
    private final BufferedSink texts = Okio.buffer(hash);
    /** The first bytes of the JSON string that is being read. */
    private final Buffer word = new Buffer();
    /** Has one bit per nesting depth. The bit is set inside a JSON object, and clear inside a JSON array. */
    private final BitSet objects = new BitSet();

    private int depth;
    private boolean isText;
    private boolean isEscaped;
    private boolean isName;
    private String field = "";
    private String name = "";
    private boolean hasModel;
    private boolean hasMessages;
    private boolean isUsers;
    private boolean isAsked;
    private @Nullable String given;

    private ConversationKey() {}

    /** Returns the conversation key, or null if {@code body} is not an inference request. */
    static @Nullable String of(RequestBody body) throws IOException {
        ConversationKey key = new ConversationKey();
        try (BufferedSink sink = Okio.buffer(Okio.sink(key))) {
            body.writeTo(sink);
        }
        return key.value();
    }

    private @Nullable String value() throws IOException {
        if (!hasModel || !hasMessages) {
            return null;
        }
        texts.flush();
        ByteString value =
                given == null ? hash.hash() : ByteString.encodeUtf8(given).sha256();
        return value.hex().substring(0, DIGITS);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int end = offset + length;
        for (int i = offset; i < end; i++) {
            if (isText) {
                i = text(bytes, i, end);
            } else {
                structure(bytes[i]);
            }
        }
    }

    private void structure(byte character) {
        switch (character) {
            case '{', '[' -> {
                isName = character == '{';
                objects.set(++depth, isName);
            }
            case '}', ']' -> {
                depth = Math.max(0, depth - 1);
                isAsked |= isUsers && depth == 2;
            }
            case ',' -> isName = objects.get(depth);
            case ':' -> isName = false;
            case '"' -> isText = true;
            default -> {}
        }
    }

    /** Consumes part of a string. Returns the index of the closing quote, or {@code end} if the string continues. */
    private int text(byte[] bytes, int begin, int end) throws IOException {
        int i = begin;
        while (i < end && (isEscaped || bytes[i] != '"')) {
            isEscaped = !isEscaped && bytes[i] == '\\';
            i++;
        }
        word.write(bytes, begin, (int) Math.min(i - begin, MAX_STRING_BYTES - word.size()));
        if (isCounted()) {
            texts.write(bytes, begin, i - begin);
        }
        if (i < end) {
            isText = false;
            onStringEnd(word.readUtf8());
        }
        return i;
    }

    private boolean isCounted() {
        return !isName
                && !isRole()
                && !LABELS.contains(name)
                && (CONSTANT.contains(field) || (MESSAGES.contains(field) && !isAsked));
    }

    private boolean isRole() {
        return depth == 3 && name.equals("role") && MESSAGES.contains(field);
    }

    private void onStringEnd(String text) throws IOException {
        if (isName) {
            name = text;
            field = depth == 1 ? name : field;
            hasModel |= field.equals("model");
            hasMessages |= MESSAGES.contains(field);
        } else if (isRole()) {
            isUsers |= text.equals("user");
        } else if (field.equals("prompt_cache_key")) {
            given = text;
        } else if (isCounted()) {
            texts.writeByte(0);
        }
    }
}
