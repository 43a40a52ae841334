package io.rollcall.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A bidirectional stream. */
record ChatStream(StreamObserver<String> requests, BlockingQueue<String> responses) {
    static ChatStream open(Channel channel) {
        return open(channel, CallOptions.DEFAULT);
    }

    static ChatStream open(Channel channel, CallOptions options) {
        BlockingQueue<String> responses = new LinkedBlockingQueue<>();
        StreamObserver<String> responseObserver = new StreamObserver<>() {
            @Override
            public void onNext(String message) {
                responses.add(message);
            }

            @Override
            public void onError(Throwable failure) {
                responses.add(failure.toString());
            }

            @Override
            public void onCompleted() {}
        };
        return new ChatStream(
                ClientCalls.asyncBidiStreamingCall(channel.newCall(GreeterServer.CHAT, options), responseObserver),
                responses);
    }

    String sendAndReceive(String message) throws InterruptedException {
        requests.onNext(message);
        return String.valueOf(responses.poll(1, TimeUnit.MINUTES));
    }
}
