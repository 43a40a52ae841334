# Version 2 of user-service. Add the split to all callers before you apply this file.
apiVersion: v1
kind: Service
metadata:
  name: user-service-canary
  labels:
    rollcall.io/service: user-service # makes these pods instances of user-service
    rollcall.io/env: prod             # is not inherited from the main Service
    rollcall.io/version: 2.0.0
spec:
  selector: {app: user-service, track: canary}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: user-service-canary}
spec:
  replicas: 1
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: user-service, track: canary}
  template:
    metadata:
      labels: {app: user-service, track: canary}
    spec:
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: user-service
          image: registry.example.com/user-service:2.0.0
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          startupProbe: # allows 5 minutes
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop: # keeps the pod working until its callers know about the shutdown
              sleep: {seconds: 5}
          volumeMounts:
            - {name: tmp, mountPath: /tmp} # Tomcat writes here
      volumes:
        - {name: tmp, emptyDir: {}}
