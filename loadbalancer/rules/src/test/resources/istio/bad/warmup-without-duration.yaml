apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: a}
spec:
  host: users
  trafficPolicy:
    loadBalancer:
      warmup: {minimumPercent: 20}
#! 8:15: DestinationRule/a.spec.trafficPolicy.loadBalancer.warmup: the key duration is required
