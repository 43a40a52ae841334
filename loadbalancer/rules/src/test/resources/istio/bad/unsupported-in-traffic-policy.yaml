apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: users}
spec:
  host: user-service
  trafficPolicy:
    connectionPool: {}
    tls: {mode: ISTIO_MUTUAL}
    loadBalancer:
      simple: PASSTHROUGH
  subsets:
    - name: v1
      trafficPolicy: {}
      labels: {version: v1}
#! 7:5: DestinationRule/users.spec.trafficPolicy.connectionPool: not supported: configure connections on the HTTP client, and remove this key
#! 8:5: DestinationRule/users.spec.trafficPolicy.tls: not supported: configure connections on the HTTP client, and remove this key
#! 10:15: DestinationRule/users.spec.trafficPolicy.loadBalancer.simple: "PASSTHROUGH" (expected: LEAST_REQUEST, ROUND_ROBIN, RANDOM or LEAST_CONN; others are not supported)
#! 13:7: DestinationRule/users.spec.subsets[0].trafficPolicy: not supported: a service has one policy; move it to spec.trafficPolicy
