rollcall:
  services.user-service:
    timeout: 30s
    attempt-timeout: 2s
    retry.attempts: 4 # One call can meet all three faulty instances.
  resilience4j:
    use-application-registries: true
    circuit-breaker-configs.user-service: instances
resilience4j.circuitbreaker.configs.instances:
  sliding-window-size: 20
management.endpoints.web.exposure.include: health, info, circuitbreakers
