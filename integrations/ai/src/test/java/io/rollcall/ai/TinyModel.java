package io.rollcall.ai;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A tiny GGUF model for llama.cpp and Ollama, with random weights and one token per letter. Its output is meaningless,
 * but generation and uncached prompts take measurable time.
 *
 * @see <a href="https://github.com/ggml-org/ggml/blob/master/docs/gguf.md">GGUF</a>
 */
final class TinyModel {
    private static final int WIDTH = 128;
    private static final int INNER = 3 * WIDTH;
    private static final int LAYERS = 2;
    private static final int ALIGNMENT = 32;
    private static final List<String> SPECIAL =
            List.of("<unk>", "<s>", "</s>", "<|im_start|>", "<|im_end|>", "<0x0A>", "\u2581");
    private static final int END = SPECIAL.indexOf("<|im_end|>");

    private enum Type {
        INT(4),
        FLOAT(6),
        BOOLEAN(7),
        TEXT(8),
        LIST(9);

        private final int code;

        Type(int code) {
            this.code = code;
        }
    }

    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    private final ByteArrayOutputStream tensors = new ByteArrayOutputStream();
    private final ByteArrayOutputStream weights = new ByteArrayOutputStream();
    private final Random random = new Random(7);
    private int fields;
    private int count;

    private TinyModel() {}

    static Path write(Path file) throws IOException {
        TinyModel model = new TinyModel();
        model.addFields();
        model.addTensors();
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.writeBytes("GGUF".getBytes(StandardCharsets.US_ASCII));
        whole.writeBytes(bytes(4).putInt(3).array());
        whole.writeBytes(bytes(16).putLong(model.count).putLong(model.fields).array());
        model.head.writeTo(whole);
        model.tensors.writeTo(whole);
        whole.writeBytes(new byte[Math.floorMod(-whole.size(), ALIGNMENT)]);
        model.weights.writeTo(whole);
        return Files.write(file, whole.toByteArray());
    }

    private static ByteBuffer bytes(int size) {
        return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static byte[] integer(int value) {
        return bytes(4).putInt(value).array();
    }

    private static byte[] text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return bytes(8 + utf8.length).putLong(utf8.length).put(utf8).array();
    }

    private void field(String name, Type type, byte[] value) {
        head.writeBytes(text(name));
        head.writeBytes(integer(type.code));
        head.writeBytes(value);
        fields++;
    }

    private void list(String name, int type, List<byte[]> values) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        list.writeBytes(bytes(12).putInt(type).putLong(values.size()).array());
        values.forEach(list::writeBytes);
        field(name, Type.LIST, list.toByteArray());
    }

    private static List<String> tokens() {
        List<String> tokens = new ArrayList<>(SPECIAL);
        for (char letter = '!'; letter <= '~'; letter++) {
            tokens.add(String.valueOf(letter));
        }
        return tokens;
    }

    private void addFields() {
        List<String> tokens = tokens();
        List<Integer> kinds = new ArrayList<>(List.of(2, 3, 3, 3, 3, 6)); // unknown, control and a byte
        while (kinds.size() < tokens.size()) {
            kinds.add(1);
        }
        field("general.architecture", Type.TEXT, text("llama"));
        field("tokenizer.ggml.model", Type.TEXT, text("llama"));
        list(
                "tokenizer.ggml.tokens",
                Type.TEXT.code,
                tokens.stream().map(TinyModel::text).toList());
        list(
                "tokenizer.ggml.scores",
                Type.FLOAT.code,
                tokens.stream().map(token -> new byte[4]).toList());
        list(
                "tokenizer.ggml.token_type",
                5,
                kinds.stream().map(TinyModel::integer).toList());
        field("tokenizer.ggml.eos_token_id", Type.INT, integer(END));
        field("tokenizer.ggml.add_space_prefix", Type.BOOLEAN, new byte[1]);
        field(
                "llama.attention.layer_norm_rms_epsilon",
                Type.FLOAT,
                bytes(4).putFloat(1e-5f).array());
        field("llama.context_length", Type.INT, integer(32_768));
        field("llama.embedding_length", Type.INT, integer(WIDTH));
        field("llama.block_count", Type.INT, integer(LAYERS));
        field("llama.feed_forward_length", Type.INT, integer(INNER));
        field("llama.attention.head_count", Type.INT, integer(WIDTH / 64));
        field("llama.rope.dimension_count", Type.INT, integer(64));
    }

    private void addTensors() {
        int tokens = tokens().size();
        matrix("token_embd", WIDTH, tokens, Math.sqrt(WIDTH));
        vector("output_norm");
        matrix("output", WIDTH, tokens, 2);
        for (int layer = 0; layer < LAYERS; layer++) {
            String name = "blk." + layer + ".";
            vector(name + "attn_norm");
            vector(name + "ffn_norm");
            matrix(name + "ffn_gate", WIDTH, INNER, 1);
            matrix(name + "ffn_up", WIDTH, INNER, 1);
            matrix(name + "ffn_down", INNER, WIDTH, 1);
            for (String part : List.of("q", "k", "v", "output")) {
                matrix(name + "attn_" + part, WIDTH, WIDTH, 1);
            }
        }
    }

    private void vector(String name) {
        tensor(name, WIDTH);
        for (int i = 0; i < WIDTH; i++) {
            weights.writeBytes(bytes(4).putFloat(1).array());
        }
    }

    private void matrix(String name, int width, int height, double scale) {
        tensor(name, width, height);
        double size = 1.7 * scale / Math.sqrt(width);
        ByteBuffer values = bytes(4 * width * height);
        for (int i = 0; i < width * height; i++) {
            boolean never = name.equals("output") && isNeverSaid(i / width);
            values.putFloat(never ? 0 : (float) (size * (2 * random.nextDouble() - 1)));
        }
        weights.writeBytes(values.array());
    }

    /** Limits the output to letters and the end token. */
    private static boolean isNeverSaid(int token) {
        return token != END && token < SPECIAL.size() - 1;
    }

    private void tensor(String name, long... shape) {
        tensors.writeBytes(text(name + ".weight"));
        tensors.writeBytes(integer(shape.length));
        for (long size : shape) {
            tensors.writeBytes(bytes(8).putLong(size).array());
        }
        tensors.writeBytes(bytes(12).putInt(0).putLong(weights.size()).array());
        count++;
    }
}
