apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: users}
spec:
  hosts: [user-service]
  http:
    - name: a
      timeout: 5s
      fault: {delay: {fixedDelay: 5s}}
      mirror: {host: user-service}
      match:
        - authority: {exact: example.org}
          ignoreUriCase: true
      route:
        - destination: {host: user-service, port: {number: 8080}}
      retries:     {retryOn: 5xx}
#! 9:7: VirtualService/users.spec.http[0].fault: not supported: a route only chooses instances; remove it
#! 10:7: VirtualService/users.spec.http[0].mirror: not supported: a route only chooses instances; remove it
#! 12:11: VirtualService/users.spec.http[0].match[0].authority: not supported: only the request's method, uri, headers and query can be matched
#! 13:26: VirtualService/users.spec.http[0].match[0].ignoreUriCase: true (expected: false; paths are case-sensitive, so use a regex with (?i) instead)
#! 15:45: VirtualService/users.spec.http[0].route[0].destination.port: not supported: an instance is called at its own port; remove it
#! 16:20: VirtualService/users.spec.http[0].retries: the key attempts is required
#! 16:21: VirtualService/users.spec.http[0].retries.retryOn: not supported: use only attempts, perTryTimeout and backoff
