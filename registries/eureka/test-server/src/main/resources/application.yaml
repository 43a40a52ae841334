server:
  address: 127.0.0.1
eureka:
  client:
    register-with-eureka: false
    fetch-registry: false
    service-url:
      defaultZone: http://127.0.0.1:1/eureka/ # no peer
---
spring.config.activate.on-profile: "!eureka-defaults"
eureka:
  server:
    enable-self-preservation: false
    eviction-interval-timer-in-ms: 1000
    use-read-only-response-cache: false
    response-cache-update-interval-ms: 500
    wait-time-in-ms-when-sync-empty: 0
