package io.rollcall.benchmarks.soak;

import java.io.IOException;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;
import org.jspecify.annotations.Nullable;

/** A request body that throws an exception while it is written, like a body whose source file has been deleted. */
final class BrokenBody extends RequestBody {

    static final class Failure extends IOException {
        private Failure() {
            super("the body cannot be read");
        }
    }

    @Override
    public @Nullable MediaType contentType() {
        return null;
    }

    @Override
    public void writeTo(BufferedSink sink) throws IOException {
        sink.writeUtf8("begun");
        throw new Failure();
    }
}
