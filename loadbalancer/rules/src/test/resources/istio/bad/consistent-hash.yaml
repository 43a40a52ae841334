apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: a}
spec:
  host: users
  trafficPolicy:
    loadBalancer:
      simple: RANDOM
      consistentHash:
        httpCookie: {name: user, ttl: 0s}
        maglev: {tableSize: 1000}
    outlierDetection:
      maxEjectionPercent: 101
      consecutive5xxError: 5
#! 8:7: DestinationRule/a.spec.trafficPolicy.loadBalancer.simple: conflicts with consistentHash (expected: one of them)
#! 10:9: DestinationRule/a.spec.trafficPolicy.loadBalancer.consistentHash.httpCookie: not supported: Rollcall does not set cookies; use httpHeaderName
#! 11:29: DestinationRule/a.spec.trafficPolicy.loadBalancer.consistentHash.maglev.tableSize: 1000 (expected: a prime > 100, at most 5000011)
#! 13:27: DestinationRule/a.spec.trafficPolicy.outlierDetection.maxEjectionPercent: 101 (expected: an integer from 0 to 100)
#! 14:7: DestinationRule/a.spec.trafficPolicy.outlierDetection.consecutive5xxError: unknown key (expected: one of [baseEjectionTime, consecutive5xxErrors, consecutiveGatewayErrors, consecutiveLocalOriginFailures, interval, maxEjectionPercent, minHealthPercent, splitExternalLocalOriginErrors]; did you mean consecutive5xxErrors?)
