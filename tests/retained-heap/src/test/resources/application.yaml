spring:
  application.name: caller
  cloud:
    loadbalancer.cache.enabled: false
    gateway.server:
      webflux.routes: [{id: shop, uri: "lb://shop", predicates: [Path=/orders]}]
      webmvc.routes: [{id: shop, uri: "lb://shop", predicates: [Path=/orders]}]
server: {address: 127.0.0.1, port: 0}
rollcall:
  registration.enabled: false
  # These settings reach all instances with the fewest calls.
  defaults: {strategy: round-robin, slow-start.enabled: false}
