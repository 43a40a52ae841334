apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: a}
spec:
  host: users
  trafficPolicy:
    loadBalancer:
      localityLbSetting:
        distribute: [{from: a, to: {b: 100}}]
#! 9:9: DestinationRule/a.spec.trafficPolicy.loadBalancer.localityLbSetting.distribute: not supported: zone shares are computed from capacity; remove it
#! 9:9: DestinationRule/a.spec.trafficPolicy.loadBalancer.localityLbSetting: needs the caller's zone (expected: a document that is loaded for a CallerIdentity.ofZone(zone))
