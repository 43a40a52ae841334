package io.rollcall.ai;

/**
 * The response formats of the fake model servers. The request path selects the format, and each response contains the
 * server's number.
 */
enum ModelFormat {
    OPENAI {
        @Override
        String response(int number) {
            return """
                    {"id": "1", "object": "chat.completion", "created": 1, "model": "m", "choices": [{"index": 0,
                    "finish_reason": "stop", "logprobs": null,
                    "message": {"role": "assistant", "content": "%d", "refusal": null}}]}""".formatted(number);
        }

        @Override
        String firstEvents(int number) {
            return nextEvent(number);
        }

        @Override
        String nextEvent(int number) {
            return chunk("{\"role\":\"assistant\",\"content\":\"" + number + "\"}", "null");
        }

        @Override
        String lastEvents() {
            return chunk("{}", "\"stop\"") + "data: [DONE]\n\n";
        }

        private static String chunk(String delta, String reason) {
            return "data: {\"id\":\"1\",\"object\":\"chat.completion.chunk\",\"created\":1,\"model\":\"m\",\"choices\":["
                    + "{\"index\":0,\"delta\":" + delta + ",\"finish_reason\":" + reason + "}]}\n\n";
        }
    },
    ANTHROPIC {
        @Override
        String response(int number) {
            return message("{\"type\": \"text\", \"text\": \"" + number + "\", \"citations\": null}", "\"end_turn\"");
        }

        @Override
        String firstEvents(int number) {
            return event("message_start", "\"message\":" + message("", "null"))
                    + event("content_block_start", "\"index\":0,\"content_block\":{\"type\":\"text\",\"text\":\"\"}")
                    + nextEvent(number);
        }

        @Override
        String nextEvent(int number) {
            return event(
                    "content_block_delta",
                    "\"index\":0,\"delta\":{\"type\":\"text_delta\",\"text\":\"" + number + "\"}");
        }

        @Override
        String lastEvents() {
            String reason = "{\"stop_reason\":\"end_turn\",\"stop_sequence\":null}";
            return event("content_block_stop", "\"index\":0")
                    + event("message_delta", "\"delta\":" + reason + ",\"usage\":{\"output_tokens\":1}")
                    + event("message_stop", "\"last\":true");
        }

        private static String message(String content, String reason) {
            return "{\"id\":\"1\",\"type\":\"message\",\"role\":\"assistant\",\"model\":\"m\",\"stop_sequence\":null,"
                    + "\"usage\":{\"input_tokens\":1,\"output_tokens\":1},\"stop_reason\":" + reason + ",\"content\":["
                    + content + "]}";
        }

        private static String event(String type, String fields) {
            return "event: " + type + "\ndata: {\"type\":\"" + type + "\"," + fields + "}\n\n";
        }
    };

    static ModelFormat of(String path) {
        return path.endsWith("/messages") ? ANTHROPIC : OPENAI;
    }

    /** Returns a complete response. */
    abstract String response(int number);

    abstract String firstEvents(int number);

    abstract String nextEvent(int number);

    abstract String lastEvents();
}
