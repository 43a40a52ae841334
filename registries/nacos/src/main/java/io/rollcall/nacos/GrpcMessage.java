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
    private static final int LENGTH_DELIMITED = 2;

    /** Writes this message as one gRPC frame. */
    void writeTo(BufferedSink sink, Map<String, String> headers) throws IOException {
        Buffer metadata = new Buffer();
        writeField(metadata, TYPE, new Buffer().writeUtf8(type));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            Buffer entry = new Buffer();
            writeField(entry, KEY, new Buffer().writeUtf8(header.getKey()));
            writeField(entry, VALUE, new Buffer().writeUtf8(header.getValue()));
            writeField(metadata, HEADERS, entry);
        }
        Buffer body = new Buffer();
        writeField(body, VALUE, new Buffer().write(json));
        Buffer message = new Buffer();
        writeField(message, METADATA, metadata);
        writeField(message, BODY, body);
        sink.writeByte(0); // The compression flag.
        sink.writeInt((int) message.size());
        sink.write(message, message.size());
    }

    private static void writeField(Buffer sink, int field, Buffer content) {
        writeVarint(sink, field << 3 | LENGTH_DELIMITED);
        writeVarint(sink, (int) content.size());
        sink.write(content, content.size());
    }

    private static void writeVarint(Buffer sink, int number) {
        int remainingBits = number;
        while (remainingBits > 0x7f) {
            sink.writeByte(remainingBits & 0x7f | 0x80);
            remainingBits >>>= 7;
        }
        sink.writeByte(remainingBits);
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
                case METADATA -> type = field.nestedField(TYPE).readUtf8();
                case BODY -> json = field.nestedField(VALUE).readByteArray();
                default -> {}
            }
        }
        return new GrpcMessage(type, json);
    }
}
