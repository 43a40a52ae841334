apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: users}
spec:
  hosts: [user-service]
  http:
    - route:
        - {destination: {host: user-service}, weight: 1}
        - {destination: {host: user-service}}
#! 9:11: VirtualService/users.spec.http[0].route[1]: the key weight is required if a route has several destinations
