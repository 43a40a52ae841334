package io.rollcall.nacos;

import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.internal.json.Untrusted;
import io.rollcall.registry.internal.protobuf.Field;
import java.io.EOFException;
import java.io.IOException;
import java.util.Map;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;

/**
 * A Nacos gRPC message. Nacos wraps every request and response in the same protobuf envelope, which holds a type name
 * and a JSON body.
 *
 * @param type the simple name of a class in {@code nacos-api}
 * @param json the JSON body
 * @see <a href="https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md">gRPC over HTTP/2</a>
 */
record GrpcMessage(String type, byte[] json) {
    /** The field numbers of the envelope. */
    private static final int METADATA = 2;

    private static final int BODY = 3;
    /** The field numbers of the envelope's metadata. */
    private static final int TYPE = 3;

    private static final int HEADERS = 7;
    private static final int KEY = 1;
    private static final int VALUE = 2;

    /** The protobuf wire type for length-delimited fields, which is the only type that this class writes. */
    private static final int BYTES = 2;

    /** Writes this message as one gRPC frame. */
    void writeTo(BufferedSink sink, Map<String, String> headers) throws IOException {
        Buffer metadata = new Buffer();
        write(metadata, TYPE, new Buffer().writeUtf8(type));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            Buffer entry = new Buffer();
            write(entry, KEY, new Buffer().writeUtf8(header.getKey()));
            write(entry, VALUE, new Buffer().writeUtf8(header.getValue()));
            write(metadata, HEADERS, entry);
        }
        Buffer body = new Buffer();
        write(body, VALUE, new Buffer().write(json));
        Buffer message = new Buffer();
        write(message, METADATA, metadata);
        write(message, BODY, body);
        sink.writeByte(0); // The compression flag.
        sink.writeInt((int) message.size());
        sink.write(message, message.size());
    }

    private static void write(Buffer to, int field, Buffer content) {
        writeNumber(to, field << 3 | BYTES);
        writeNumber(to, (int) content.size());
        to.write(content, content.size());
    }

    private static void writeNumber(Buffer to, int number) {
        int rest = number;
        while (rest > 0x7f) {
            to.writeByte(rest & 0x7f | 0x80);
            rest >>>= 7;
        }
        to.writeByte(rest);
    }

    /**
     * Reads the next message from a stream.
     *
     * @throws EOFException if the stream has ended
     */
    static GrpcMessage readFrom(BufferedSource source) throws IOException {
        boolean compressed = source.readByte() != 0;
        int length = source.readInt();
        if (compressed || length < 0 || length > Untrusted.MAX_BODY) {
            throw new UnreadableException(
                    "a gRPC message is compressed or has an invalid length of " + length + " bytes");
        }
        Buffer message = new Buffer();
        source.readFully(message, length);
        String type = "";
        byte[] json = {};
        while (!message.exhausted()) {
            Field field = Field.next(message);
            switch (field.number()) {
                case METADATA -> type = field.part(TYPE).readUtf8();
                case BODY -> json = field.part(VALUE).readByteArray();
                default -> {}
            }
        }
        return new GrpcMessage(type, json);
    }
}
