package io.rollcall.internal.okhttp.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.FileDescriptor;
import java.util.List;
import okhttp3.FormBody;
import okhttp3.MultipartBody;
import okhttp3.RequestBody;
import okio.ByteString;
import okio.FileSystem;
import okio.Path;
import org.junit.jupiter.api.Test;

class CheckedBodyTest {

    @Test
    void trustsReplayableBodiesOfOkHttp() {
        assertThat(List.of(
                        RequestBody.EMPTY,
                        RequestBody.create("text", null),
                        RequestBody.create(new byte[3], null, 1, 2),
                        RequestBody.create(ByteString.encodeUtf8("text"), null),
                        RequestBody.create(new File("upload"), null),
                        RequestBody.create(Path.get("upload"), FileSystem.SYSTEM, null),
                        new FormBody.Builder().add("name", "value").build(),
                        new MultipartBody.Builder()
                                .addFormDataPart("name", "value")
                                .build()))
                .allMatch(CheckedBody::isKnownReplayable);
    }

    @Test
    void doesNotTrustOneShotBodyOfOkHttp() {
        RequestBody oneShot = RequestBody.create(new FileDescriptor(), null);

        assertThat(List.of(oneShot, new MultipartBody.Builder().addPart(oneShot).build()))
                .noneMatch(CheckedBody::isKnownReplayable);
    }
}
