# A pod without Spring Boot that registers in an external registry. See ../docs/registries/kubernetes.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-service
spec:
  replicas: 3
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: order-service}
  template:
    metadata:
      labels: {app: order-service}
    spec:
      automountServiceAccountToken: false
      # 5 s of drain delay, 10 s if the registry is down, and 30 s for the longest request
      terminationGracePeriodSeconds: 45
      containers:
        - name: order-service
          image: registry.example.com/order-service:1.4.0
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          ports:
            - {name: http, containerPort: 8080}
            - {name: probes, containerPort: 8081}
          startupProbe:                      # up to 60 s to start
            httpGet: {path: /healthz/live, port: probes}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /healthz/live, port: probes}
            periodSeconds: 10
            timeoutSeconds: 2
            failureThreshold: 3
          readinessProbe:
            httpGet: {path: /healthz/ready, port: probes}
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 2
          lifecycle:
            # /drain accepts only a POST from inside the pod, so httpGet does not work.
            # Without wget or curl in the image, drain in a shutdown hook.
            preStop:
              exec:
                command:
                  ["wget", "-q", "-O", "-", "--post-data=", "http://127.0.0.1:8081/drain"]
