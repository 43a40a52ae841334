spring:
  application.name: gateway
  cloud.gateway.server.webflux.routes:
    - id: orders
      uri: lb://order-service
      predicates: ["Path=/orders/**"]

rollcall:
  registry: http://localhost:8848
  instance.zone: ${ZONE:}
  defaults.locality: auto # prefer instances in the same zone
  lanes.header: x-lane # this header selects a preview environment
