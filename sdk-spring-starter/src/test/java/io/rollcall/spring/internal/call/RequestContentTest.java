package io.rollcall.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.management.ThreadMXBean;
import io.rollcall.internal.call.BodyRecorder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.StreamingHttpOutputMessage.Body;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.http.client.MockClientHttpResponse;

class RequestContentTest {
    private static final URI URL = URI.create("http://archive/");
    private static final int LIMIT = BodyRecorder.MAX_BYTES;

    private final List<MockClientHttpRequest> sentRequests = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, LIMIT, LIMIT + 1, 3 * LIMIT + 17})
    void everyAttemptSendsWholeBodyThatOnlyClaimsToBeRepeatable(int size) throws IOException {
        byte[] bytes = randomBytes(size);

        post(iteratorBody(bytes), (request, content) -> {
                    content.send(this::createRequest, request).close();
                    assertThat(content.isReplayable()).isTrue();
                    return content.send(this::createRequest, request);
                })
                .close();

        assertThat(sentRequests).hasSize(2).allSatisfy(request -> {
            assertThat(request.getBodyAsBytes()).isEqualTo(bytes);
            assertThat(request.getHeaders().getContentLength()).isEqualTo(size);
        });
    }

    @Test
    void temporaryFileIsReadableUntilResponseIsClosed() throws IOException {
        List<RequestContent> contents = new ArrayList<>();
        ClientHttpResponse response = post(iteratorBody(randomBytes(2 * LIMIT)), (request, content) -> {
            contents.add(content);
            return new MockClientHttpResponse();
        });
        ClientHttpRequest lateRequest = createRequest(URL, HttpMethod.POST);

        contents.get(0).send(this::createRequest, lateRequest).close();
        response.close();

        assertThatIOException().isThrownBy(() -> contents.get(0).send(this::createRequest, lateRequest));
    }

    @Test
    void largeArrayIsNotCopiedAsAWhole() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] bytes = new byte[16 * LIMIT];
        long initialAllocatedBytes = threads.getCurrentThreadAllocatedBytes();

        SpooledBody.of(out -> out.write(bytes)).close();

        // Each piece is copied once on its way to the file. Buffering the whole array would be a second copy.
        assertThat(threads.getCurrentThreadAllocatedBytes() - initialAllocatedBytes)
                .isLessThan(2L * bytes.length);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bodyInMemoryIsCopiedOnce(boolean isBuffered) throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] bytes = new byte[LIMIT];
        long allocatedBytes = 0;

        for (int round = 0; round < 2; round++) { // The first round loads classes.
            long initialBytes = threads.getCurrentThreadAllocatedBytes();
            CollectingRequest request =
                    new CollectingRequest(URL, HttpMethod.POST, (_, _) -> new MockClientHttpResponse());
            if (isBuffered) {
                request.getBody().write(bytes);
            } else {
                request.getHeaders().setContentLength(bytes.length);
                request.setBody(out -> out.write(bytes));
            }
            request.execute().close();
            allocatedBytes = threads.getCurrentThreadAllocatedBytes() - initialBytes;
        }

        assertThat(allocatedBytes).isLessThan(bytes.length * 3L / 2);
    }

    @Test
    void interruptDoesNotDestroyTemporaryFile() throws IOException {
        byte[] bytes = randomBytes(2 * LIMIT);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        Thread.currentThread().interrupt();
        try (SpooledBody copy = SpooledBody.of(iteratorBody(bytes))) {
            copy.writeTo(out);
        } finally {
            Thread.interrupted();
        }

        assertThat(out.toByteArray()).isEqualTo(bytes);
    }

    @Test
    void writerOfFailedAttemptCannotConsumeStreamLater() throws IOException {
        List<Body> bodies = new ArrayList<>();
        InputStream stream = new ByteArrayInputStream(randomBytes(10));

        post(stream::transferTo, (request, content) -> {
                    assertThatIOException()
                            .isThrownBy(() -> content.send((url, method) -> refusedRequest(bodies), request));
                    assertThatIOException().isThrownBy(() -> bodies.get(0).writeTo(OutputStream.nullOutputStream()));
                    return content.send(this::createRequest, request);
                })
                .close();

        assertThat(sentRequests.get(0).getBodyAsBytes()).isEqualTo(randomBytes(10));
    }

    /** Returns a request that fails before it writes its body, and adds that body to {@code bodies}. */
    private static ClientHttpRequest refusedRequest(List<Body> bodies) {
        class RefusedRequest extends MockClientHttpRequest implements StreamingHttpOutputMessage {
            @Override
            public void setBody(Body body) {
                bodies.add(body);
            }

            @Override
            protected ClientHttpResponse executeInternal() throws IOException {
                throw new ConnectException();
            }
        }
        return new RefusedRequest();
    }

    private ClientHttpRequest createRequest(URI url, HttpMethod method) {
        MockClientHttpRequest request = new MockClientHttpRequest(method, url);
        request.setResponse(new MockClientHttpResponse());
        sentRequests.add(request);
        return request;
    }

    private static ClientHttpResponse post(Body body, CollectingRequest.Handler handler) throws IOException {
        CollectingRequest request = new CollectingRequest(URL, HttpMethod.POST, handler);
        request.setBody(body);
        return request.execute();
    }

    /** Returns a body that behaves like JSON from an Iterator. */
    private static Body iteratorBody(byte[] bytes) {
        InputStream in = new ByteArrayInputStream(bytes);
        return new Body() {
            @Override
            public boolean repeatable() {
                return true;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                for (byte[] part = in.readNBytes(8_000); part.length > 0; part = in.readNBytes(8_000)) {
                    out.write(part);
                }
                out.close();
            }
        };
    }

    private static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
