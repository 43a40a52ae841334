package io.rollcall.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.alibaba.nacos.api.grpc.auto.Payload;
import com.alibaba.nacos.api.naming.remote.request.SubscribeServiceRequest;
import com.alibaba.nacos.api.remote.request.ClientDetectionRequest;
import com.alibaba.nacos.common.remote.PayloadRegistry;
import com.alibaba.nacos.common.remote.client.grpc.GrpcUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import okio.Buffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the messages are compatible with the classes of the Nacos client. */
class GrpcMessageTest {
    private static final int FRAME_HEADER_BYTES = 5;

    @Test
    void writesMessageThatNacosParses() throws Exception {
        byte[] json = "{\"serviceName\":\"orders\",\"groupName\":\"G\"}".getBytes(StandardCharsets.UTF_8);
        Buffer stream = new Buffer();
        new GrpcMessage("SubscribeServiceRequest", json).writeTo(stream, Map.of("accessToken", "secret"));

        stream.skip(FRAME_HEADER_BYTES);
        PayloadRegistry.init();
        Object message = GrpcUtils.parse(Payload.parseFrom(stream.readByteArray()));

        assertThat(message).isInstanceOfSatisfying(SubscribeServiceRequest.class, request -> {
            assertThat(request.getServiceName()).isEqualTo("orders");
            assertThat(request.getGroupName()).isEqualTo("G");
            assertThat(request.getHeader("accessToken")).isEqualTo("secret");
        });
    }

    @Test
    void readsMessageFromNacos() throws IOException {
        GrpcMessage message = GrpcMessage.readFrom(frame(detectionRequest()));

        assertThat(message.type()).isEqualTo("ClientDetectionRequest");
        assertThat(new String(message.json(), StandardCharsets.UTF_8)).contains("\"requestId\":\"17\"");
    }

    @Test
    @Tag("extended")
    void throwsOnlyIoExceptionForCorruptMessage() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            byte[] message = detectionRequest();
            for (int damages = random.nextInt(4); damages >= 0; damages--) {
                message[random.nextInt(message.length)] = (byte) random.nextInt();
            }
            Buffer stream = frame(message);
            Throwable thrown = catchThrowable(() -> GrpcMessage.readFrom(stream));
            assertThat(thrown)
                    .as("message %d", i)
                    .satisfiesAnyOf(
                            t -> assertThat(t).isNull(), t -> assertThat(t).isInstanceOf(IOException.class));
        }
    }

    private static byte[] detectionRequest() {
        ClientDetectionRequest request = new ClientDetectionRequest();
        request.setRequestId("17");
        return GrpcUtils.convert(request).toByteArray();
    }

    private static Buffer frame(byte[] message) {
        return new Buffer().writeByte(0).writeInt(message.length).write(message);
    }
}
