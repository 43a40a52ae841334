spring.application.name: user-service
server.port: 0 # use any free port, which clients get from the registry

rollcall:
  registry: http://localhost:8848
  instance: {version: 1.4.0, zone: "${ZONE:}"}
  server.shed-load: true # reject excess requests, so that clients retry on another instance
  server.deadlines: true # honor the caller's timeout, which is safe because only other services call this one

management.endpoints.web.exposure.include: health,metrics # the metric rollcall.server.rejected counts rejected requests
