apiVersion: networking.istio.io/v1beta1
kind: DestinationRule
metadata:
  name: users
  namespace: prod
  labels: {team: users}
  annotations: {}
spec:
  host: user-service.prod.svc.cluster.local
  exportTo: ["*"]
  trafficPolicy:
    loadBalancer:
      simple: ROUND_ROBIN
      warmup: {duration: 1m, minimumPercent: 20, aggression: 2}
      localityLbSetting:
        enabled: true
        failover:
          - {from: eu-1a, to: eu-1b}
          - {from: us-1a, to: us-1b}
        failoverPriority: [topology.kubernetes.io/zone]
    outlierDetection:
      splitExternalLocalOriginErrors: true
      consecutiveLocalOriginFailures: 3
      consecutive5xxErrors: 7
      consecutiveGatewayErrors: 4
      interval: 5s
      baseEjectionTime: 10m
      maxEjectionPercent: 100
      minHealthPercent: 40
  subsets:
    - {name: stable, labels: {track: stable, version: v1}}
    - {name: all}
status: {}
---
apiVersion: networking.istio.io/v1alpha3
kind: VirtualService
metadata: {name: users}
spec:
  hosts: [user-service, user-service.prod.svc.cluster.local]
  gateways: [mesh]
  http:
    - match:
        - uri: {prefix: /users/}
          method: {regex: GET|HEAD}
          headers:
            x-user: {}
            Cookie: {regex: "^(.*?;)?(user=jason)(;.*)?$"}
          queryParams: {debug: {exact: "1"}}
          withoutHeaders:
            x-a: {}
            x-b: {exact: b}
            x-c: {prefix: c}
            x-d: {regex: d+}
          ignoreUriCase: false
        - headers: {x-group: {prefix: beta-}}
      route:
        - destination: {host: user-service, subset: stable}
      timeout: 9s
      retries: {attempts: 4, perTryTimeout: 2s, backoff: 30ms}
    - match:
        - uri: {exact: /health}
      route:
        - {destination: {host: user-service, subset: stable}, weight: 1}
        - {destination: {host: user-service}, weight: 3}
      timeout: 9s
      retries: {attempts: 4, perTryTimeout: 2s, backoff: 30ms}
---
{"apiVersion": "networking.istio.io/v1", "kind": "DestinationRule", "metadata": {"name": "orders"},
 "spec": {"host": "order-service", "trafficPolicy": {"loadBalancer": {"simple": "LEAST_CONN", "warmupDurationSecs": "30s"}}}}
---
services:
  cart-service: {strategy: random}
