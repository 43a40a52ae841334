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
 * A hash of what stays the same in a conversation while its list of messages grows: the model, the system text, the
 * tools, and the messages up to the user's first one. OpenAI's {@code prompt_cache_key} stands for all of that.
 *
 * <p>Only texts count, and not how they are nested: in Anthropic's format, a message gets another form once it is no
 * longer the newest. They are hashed as they are written, in JSON's escapes, and never held: a picture is a text of
 * megabytes, which a parser would put together. Not threadsafe.
 */
final class ConversationKey extends OutputStream {
    private static final int DIGITS = 16;
    /** Longer than each name that matters here, and than the keys that callers give. */
    private static final int LONGEST_WORD = 1_024;

    private static final Set<String> CONSTANT = Set.of("model", "system", "instructions", "tools");
    private static final Set<String> MESSAGES = Set.of("messages", "input", "prompt");
    /** Labels, among them those of {@code cache_control}, which moves to the newest message. */
    private static final Set<String> LABELS = Set.of("type", "ttl");

    private final HashingSink hash = HashingSink.sha256(Okio.blackhole());
    private final BufferedSink texts = Okio.buffer(hash);
    /** The beginning of the text that is being read. */
    private final Buffer word = new Buffer();
    /** The depths at which there is an object, not a list. */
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

    /** The key, or null if {@code body} is no question to a model. */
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

    /** Reads on in a text. Returns where it ends, or {@code end}. */
    private int text(byte[] bytes, int begin, int end) throws IOException {
        int i = begin;
        while (i < end && (isEscaped || bytes[i] != '"')) {
            isEscaped = !isEscaped && bytes[i] == '\\';
            i++;
        }
        word.write(bytes, begin, (int) Math.min(i - begin, LONGEST_WORD - word.size()));
        if (isCounted()) {
            texts.write(bytes, begin, i - begin);
        }
        if (i < end) {
            isText = false;
            ended(word.readUtf8());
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

    private void ended(String text) throws IOException {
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
