spring.application.name: order-service
server.port: 0

rollcall:
  registry: http://localhost:8848
  instance.zone: ${ZONE:}
  defaults.locality: auto # calls stay in their zone
  lanes.header: x-lane # a request that names a preview goes there
  services:
    user-service:
      timeout: 2s # the user-service knows it, and stops in time
      routes:
        - split: # a canary: one call in five goes to the new version
            - {weight: 80, to: {version: 1.x}}
            - {weight: 20, to: {version: 2.x}}
