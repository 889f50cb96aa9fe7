# The shop of examples/orders with its entities in PostgreSQL. The pods have no disks and no stable names.
# Build the image and create the secret orders first: see examples/orders/README.md.
# The pods find and authenticate each other through the database.
#
# Routes requests to pods that are ready.
apiVersion: v1
kind: Service
metadata: {name: orders}
spec:
  selector: {app: orders}
  ports: [{name: http, port: 8081, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: orders}
spec:
  podSelector: {matchLabels: {app: orders}}
  ingress:
  - from: [{podSelector: {}}] # nodes and Pando clients in this namespace; add a namespaceSelector for other clients
    ports: [{port: cluster}]
  - ports: [{port: http}, {port: probes}] # add "from" to admit only your HTTP clients and Prometheus
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: orders}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: orders}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  replicas: 3
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  minReadySeconds: 5
  selector: {matchLabels: {app: orders}}
  template:
    metadata:
      labels: {app: orders}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7081"}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 75 # a minute to leave, and a margin
      securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints: # one failure should not take most of the pods
      - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: orders}}}
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: orders}}}
      containers:
      - name: orders
        image: registry.example/orders:1
        command: [/bin/orders]
        env:
        - {name: PANDO_ADDRESS, value: ":7101"} # a fixed port, for the network policy
        - {name: PANDO_HTTP, value: "0.0.0.0:8081"}
        - {name: PANDO_ADMIN, value: "127.0.0.1:7080"} # for kubectl exec and port-forward
        - {name: PANDO_PROBES, value: "0.0.0.0:7081"}
        - {name: PANDO_POSTGRES, valueFrom: {secretKeyRef: {name: orders, key: postgres}}}
        - {name: PANDO_TOKEN, valueFrom: {secretKeyRef: {name: orders, key: token}}}
        - {name: ORDERS_PASSWORD, valueFrom: {secretKeyRef: {name: orders, key: password}}} # for the shop's HTTP API
        - {name: GOMEMLIMIT, value: 900MiB} # about 90% of the memory limit
        ports:
        - {name: cluster, containerPort: 7101}
        - {name: http, containerPort: 8081}
        - {name: probes, containerPort: 7081}
        # A database outage fails only /ready, so it restarts no pod.
        livenessProbe: {httpGet: {path: /alive, port: probes}, periodSeconds: 10, timeoutSeconds: 2, failureThreshold: 6, terminationGracePeriodSeconds: 5}
        readinessProbe: {httpGet: {path: /ready, port: probes}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
        resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
