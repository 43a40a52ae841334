package io.rollcall.mock.internal.store;

import io.rollcall.mock.instance.RegisteredInstance;
import java.util.Map;

/**
 * Conservative estimates of an instance's size, in bytes.
 *
 * @param json the size of the instance as JSON
 * @param memory the heap size of the instance, including its lease and its serialized JSON
 */
record InstanceSize(int json, int memory) {
    private static final int JSON_BASE_BYTES = 260;
    private static final int JSON_ENTRY_BYTES = 6;
    private static final int MEMORY_BASE_BYTES = 320;
    private static final int MEMORY_ENTRY_BYTES = 32;
    private static final int STRING_OVERHEAD_BYTES = 48;

    static InstanceSize of(RegisteredInstance instance) {
        int nameBytes = instance.serviceName().length()
                + instance.id().length()
                + instance.ip().length();
        int json = JSON_BASE_BYTES + nameBytes;
        int memory = MEMORY_BASE_BYTES + 3 * STRING_OVERHEAD_BYTES + nameBytes;
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            String key = entry.getKey();
            String value = entry.getValue();
            int contentBytes = json(key) + json(value);
            json += JSON_ENTRY_BYTES + contentBytes;
            memory += MEMORY_ENTRY_BYTES + memory(key, value, contentBytes);
        }
        return new InstanceSize(json, memory + json);
    }

    /**
     * Returns the UTF-8 length of a string after escaping quotes and backslashes. Metadata has no control characters.
     */
    private static int json(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                bytes += c < 0x800 ? 1 : 2;
            } else if (c == '"' || c == '\\') {
                bytes++;
            }
        }
        return bytes;
    }

    /** An ASCII string takes one byte per character. Any other string takes at most two bytes per character. */
    private static int memory(String key, String value, int json) {
        int characters = key.length() + value.length();
        return 2 * STRING_OVERHEAD_BYTES + (json == characters ? characters : 2 * characters);
    }
}
