spring.application.name: stock-service
spring.grpc.server.port: 0 # use any free port for gRPC

rollcall.registry: http://localhost:8848
