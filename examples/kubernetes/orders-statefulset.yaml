# The shop of examples/orders on three pods, each with its own volume. It fits any program that uses package app.
# Build the image and create the secret orders first: see docs/operations/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: orders}
automountServiceAccountToken: false
---
# Gives each pod a DNS name that stays the same when its IP address changes.
apiVersion: v1
kind: Service
metadata: {name: orders-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods must find each other before they can become ready
  selector: {app: orders}
  ports: [{name: cluster, port: 7101, targetPort: cluster}]
---
# Routes clients to pods that are ready.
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
# Two of the three replicas of each shard must stay available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: orders}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: orders}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders
  labels: {pando-cluster: "true"} # for update-policy.yaml
spec:
  serviceName: orders-nodes
  replicas: 3
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector: {matchLabels: {app: orders}}
  template:
    metadata:
      labels: {app: orders}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7081"}
    spec:
      serviceAccountName: orders
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 210 # two minutes for preStop, one to leave, and a margin
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # needs three machines; remove it to try the manifest on one
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: orders}}}
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: orders}}}
      containers:
      - name: orders
        image: registry.example/orders:1
        command: [/bin/orders]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        # The pod's DNS search path adds the cluster's domain. A rolling update cannot change these names.
        - {name: DOMAIN, value: orders-nodes.$(POD_NAMESPACE).svc}
        - {name: PANDO_SEEDS, value: "orders-0.$(DOMAIN):7101,orders-1.$(DOMAIN):7101,orders-2.$(DOMAIN):7101"}
        - {name: PANDO_ADDRESS, value: "$(POD_NAME).$(DOMAIN):7101"}
        - {name: PANDO_DIR, value: /data}
        # Create this ConfigMap after the first start. Pods that lose their volumes then never create an empty store.
        - {name: PANDO_EXISTING, valueFrom: {configMapKeyRef: {name: orders-store, key: existing, optional: true}}}
        - {name: PANDO_HTTP, value: "0.0.0.0:8081"}
        - {name: PANDO_ADMIN, value: "127.0.0.1:7080"} # for kubectl exec and port-forward
        - {name: PANDO_PROBES, value: "0.0.0.0:7081"}
        - {name: PANDO_SECRET, valueFrom: {secretKeyRef: {name: orders, key: secret}}}
        - {name: PANDO_TOKEN, valueFrom: {secretKeyRef: {name: orders, key: token}}}
        - {name: ORDERS_PASSWORD, valueFrom: {secretKeyRef: {name: orders, key: password, optional: true}}} # only for the shop's HTTP API
        - {name: GOMEMLIMIT, value: 3600MiB} # about 90% of the memory limit
        ports:
        - {name: cluster, containerPort: 7101}
        - {name: http, containerPort: 8081}
        - {name: probes, containerPort: 7081}
        # The startup probe uses /alive, because a restart would not help a node that waits for others.
        # Without their own grace period, the next two probes would let a frozen process use up that of the pod.
        startupProbe: {httpGet: {path: /alive, port: probes}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300, terminationGracePeriodSeconds: 5}
        livenessProbe: {httpGet: {path: /alive, port: probes}, periodSeconds: 10, timeoutSeconds: 2, failureThreshold: 6, terminationGracePeriodSeconds: 5}
        readinessProbe: {httpGet: {path: /ready, port: probes}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
        lifecycle:
          preStop: {httpGet: {path: "/safe-to-stop?wait=2m", port: probes}} # lets other replicas catch up first
        resources: {requests: {cpu: "1", memory: 4Gi}, limits: {memory: 4Gi}}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: data, mountPath: /data}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
