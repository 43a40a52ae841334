package com.example.report;

import com.example.stock.api.Item;
import com.example.stock.api.StockGrpc.StockBlockingStub;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.ImportGrpcClients;

/** Calls the stock service 100 times and exits. */
@SpringBootApplication
@ImportGrpcClients(target = "stock", types = StockBlockingStub.class) // the channel is defined in application.yaml
public class ReportApplication {
    public static void main(String[] args) {
        SpringApplication.run(ReportApplication.class, args).close();
    }

    @Bean
    CommandLineRunner report(StockBlockingStub stock) {
        return args -> {
            for (int i = 0; i < 100; i++) {
                System.out.println(stock.count(Item.newBuilder().setName("kettle").build()).getServedBy());
            }
        };
    }
}
