package io.rollcall.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A bidirectional stream. */
record Conversation(StreamObserver<String> out, BlockingQueue<String> in) {
    static Conversation begin(Channel channel) {
        BlockingQueue<String> in = new LinkedBlockingQueue<>();
        StreamObserver<String> answers = new StreamObserver<>() {
            @Override
            public void onNext(String message) {
                in.add(message);
            }

            @Override
            public void onError(Throwable failure) {
                in.add(failure.toString());
            }

            @Override
            public void onCompleted() {}
        };
        return new Conversation(
                ClientCalls.asyncBidiStreamingCall(channel.newCall(GreeterServer.CHAT, CallOptions.DEFAULT), answers),
                in);
    }

    String say(String message) throws InterruptedException {
        out.onNext(message);
        return String.valueOf(in.poll(1, TimeUnit.MINUTES));
    }
}
