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
    private static final int FEED_FORWARD_WIDTH = 3 * WIDTH;
    private static final int LAYERS = 2;
    private static final int ALIGNMENT = 32;
    private static final List<String> SPECIAL_TOKENS =
            List.of("<unk>", "<s>", "</s>", "<|im_start|>", "<|im_end|>", "<0x0A>", "\u2581");
    private static final int END_TOKEN = SPECIAL_TOKENS.indexOf("<|im_end|>");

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

    private final ByteArrayOutputStream header = new ByteArrayOutputStream();
    private final ByteArrayOutputStream tensors = new ByteArrayOutputStream();
    private final ByteArrayOutputStream weights = new ByteArrayOutputStream();
    private final Random random = new Random(7);
    private int fieldCount;
    private int tensorCount;

    private TinyModel() {}

    static Path write(Path file) throws IOException {
        TinyModel model = new TinyModel();
        model.addFields();
        model.addTensors();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes("GGUF".getBytes(StandardCharsets.US_ASCII));
        content.writeBytes(bytes(4).putInt(3).array());
        content.writeBytes(
                bytes(16).putLong(model.tensorCount).putLong(model.fieldCount).array());
        model.header.writeTo(content);
        model.tensors.writeTo(content);
        content.writeBytes(new byte[Math.floorMod(-content.size(), ALIGNMENT)]);
        model.weights.writeTo(content);
        return Files.write(file, content.toByteArray());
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

    private void addField(String name, Type type, byte[] value) {
        header.writeBytes(text(name));
        header.writeBytes(integer(type.code));
        header.writeBytes(value);
        fieldCount++;
    }

    private void addList(String name, int type, List<byte[]> values) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        list.writeBytes(bytes(12).putInt(type).putLong(values.size()).array());
        values.forEach(list::writeBytes);
        addField(name, Type.LIST, list.toByteArray());
    }

    private static List<String> tokens() {
        List<String> tokens = new ArrayList<>(SPECIAL_TOKENS);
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
        addField("general.architecture", Type.TEXT, text("llama"));
        addField("tokenizer.ggml.model", Type.TEXT, text("llama"));
        addList(
                "tokenizer.ggml.tokens",
                Type.TEXT.code,
                tokens.stream().map(TinyModel::text).toList());
        addList(
                "tokenizer.ggml.scores",
                Type.FLOAT.code,
                tokens.stream().map(token -> new byte[4]).toList());
        addList(
                "tokenizer.ggml.token_type",
                5,
                kinds.stream().map(TinyModel::integer).toList());
        addField("tokenizer.ggml.eos_token_id", Type.INT, integer(END_TOKEN));
        addField("tokenizer.ggml.add_space_prefix", Type.BOOLEAN, new byte[1]);
        addField(
                "llama.attention.layer_norm_rms_epsilon",
                Type.FLOAT,
                bytes(4).putFloat(1e-5f).array());
        addField("llama.context_length", Type.INT, integer(32_768));
        addField("llama.embedding_length", Type.INT, integer(WIDTH));
        addField("llama.block_count", Type.INT, integer(LAYERS));
        addField("llama.feed_forward_length", Type.INT, integer(FEED_FORWARD_WIDTH));
        addField("llama.attention.head_count", Type.INT, integer(WIDTH / 64));
        addField("llama.rope.dimension_count", Type.INT, integer(64));
    }

    private void addTensors() {
        int tokens = tokens().size();
        addMatrix("token_embd", WIDTH, tokens, Math.sqrt(WIDTH));
        addVector("output_norm");
        addMatrix("output", WIDTH, tokens, 2);
        for (int layer = 0; layer < LAYERS; layer++) {
            String name = "blk." + layer + ".";
            addVector(name + "attn_norm");
            addVector(name + "ffn_norm");
            addMatrix(name + "ffn_gate", WIDTH, FEED_FORWARD_WIDTH, 1);
            addMatrix(name + "ffn_up", WIDTH, FEED_FORWARD_WIDTH, 1);
            addMatrix(name + "ffn_down", FEED_FORWARD_WIDTH, WIDTH, 1);
            for (String part : List.of("q", "k", "v", "output")) {
                addMatrix(name + "attn_" + part, WIDTH, WIDTH, 1);
            }
        }
    }

    private void addVector(String name) {
        addTensorInfo(name, WIDTH);
        for (int i = 0; i < WIDTH; i++) {
            weights.writeBytes(bytes(4).putFloat(1).array());
        }
    }

    private void addMatrix(String name, int width, int height, double scale) {
        addTensorInfo(name, width, height);
        double size = 1.7 * scale / Math.sqrt(width);
        ByteBuffer values = bytes(4 * width * height);
        for (int i = 0; i < width * height; i++) {
            boolean suppressed = name.equals("output") && isSuppressed(i / width);
            values.putFloat(suppressed ? 0 : (float) (size * (2 * random.nextDouble() - 1)));
        }
        weights.writeBytes(values.array());
    }

    /** Limits the output to letters and the end token. */
    private static boolean isSuppressed(int token) {
        return token != END_TOKEN && token < SPECIAL_TOKENS.size() - 1;
    }

    private void addTensorInfo(String name, long... shape) {
        tensors.writeBytes(text(name + ".weight"));
        tensors.writeBytes(integer(shape.length));
        for (long size : shape) {
            tensors.writeBytes(bytes(8).putLong(size).array());
        }
        tensors.writeBytes(bytes(12).putInt(0).putLong(weights.size()).array());
        tensorCount++;
    }
}
