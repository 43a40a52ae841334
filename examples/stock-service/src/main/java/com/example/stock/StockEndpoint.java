package com.example.stock;

import com.example.stock.api.Item;
import com.example.stock.api.Pieces;
import com.example.stock.api.StockGrpc;
import io.grpc.stub.StreamObserver;
import org.springframework.stereotype.Service;

@Service
class StockEndpoint extends StockGrpc.StockImplBase {
    @Override
    public void count(Item item, StreamObserver<Pieces> responseObserver) {
        responseObserver.onNext(Pieces.newBuilder()
                .setCount(item.getName().length())
                .setServedBy("stock-service in process " + ProcessHandle.current().pid())
                .build());
        responseObserver.onCompleted();
    }
}
