spring.application.name: order-service
server.port: 0

rollcall:
  registry: http://localhost:8848
  instance.zone: ${ZONE:}
  defaults.locality: auto # prefer instances in the same zone
  lanes.header: x-lane # this header selects a preview environment
  services:
    user-service:
      timeout: 2s # also sent to user-service as a deadline
      routes:
        - split: # a canary that sends 20% of the calls to the new version
            - {weight: 80, to: {version: 1.x}}
            - {weight: 20, to: {version: 2.x}}
