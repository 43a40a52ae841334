# A service that calls other services. Its Role lets Rollcall discover their pods.
apiVersion: v1
kind: ServiceAccount
metadata: {name: order-service}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: order-service-discovery}
rules:
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: order-service-discovery}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: order-service-discovery}
subjects:
  - {kind: ServiceAccount, name: order-service}
---
apiVersion: v1
kind: Service
metadata:
  name: order-service
  labels: # Callers see these labels, but not the labels or properties of the pods.
    rollcall.io/env: prod
    rollcall.io/version: 1.4.0
spec:
  selector: {app: order-service, track: stable}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# Without this budget, a node drain can stop all pods together.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: order-service}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: order-service, track: stable}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: order-service}
spec:
  replicas: 2 # enough to carry the load if one pod is lost
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: order-service, track: stable}
  template:
    metadata:
      labels: {app: order-service, track: stable}
    spec:
      serviceAccountName: order-service
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: order-service
          image: registry.example.com/order-service:1.4.0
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
            - {name: snapshots, mountPath: /var/lib/order-service/rollcall}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: snapshots, emptyDir: {}} # helps a restarted container, not a new pod
