# The actors of examples/polls on three pods without volumes. It fits any program that uses package app and stores nothing.
# Build the image and create the secret polls first: see docs/operations/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: polls}
automountServiceAccountToken: false
---
# Gives each pod a DNS name that stays the same when its IP address changes.
apiVersion: v1
kind: Service
metadata: {name: polls-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods must find each other before they can become ready
  selector: {app: polls}
  ports: [{name: cluster, port: 7101, targetPort: cluster}]
---
# Routes clients to pods that are ready.
apiVersion: v1
kind: Service
metadata: {name: polls}
spec:
  selector: {app: polls}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: polls}
spec:
  podSelector: {matchLabels: {app: polls}}
  ingress:
  - from: [{podSelector: {}}] # nodes and Pando clients in this namespace; add a namespaceSelector for other clients
    ports: [{port: cluster}]
  - ports: [{port: http}, {port: probes}] # add "from" to admit only your HTTP clients and Prometheus
---
# Two of the three nodes must stay available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: polls}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: polls}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: polls
  labels: {pando-cluster: "true"} # for update-policy.yaml
spec:
  serviceName: polls-nodes
  replicas: 3
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector: {matchLabels: {app: polls}}
  template:
    metadata:
      labels: {app: polls}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7081"}
    spec:
      serviceAccountName: polls
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 210 # two minutes for preStop, one to leave, and a margin
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity: # needs three machines; remove it to try the manifest on one
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: polls}}}
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: polls}}}
      containers:
      - name: polls
        image: registry.example/polls:1
        command: [/bin/polls]
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        # The pod's DNS search path adds the cluster's domain. A rolling update cannot change these names.
        - {name: DOMAIN, value: polls-nodes.$(POD_NAMESPACE).svc}
        - {name: PANDO_SEEDS, value: "polls-0.$(DOMAIN):7101,polls-1.$(DOMAIN):7101,polls-2.$(DOMAIN):7101"}
        - {name: PANDO_ADDRESS, value: "$(POD_NAME).$(DOMAIN):7101"}
        - {name: PANDO_HTTP, value: "0.0.0.0:8080"}
        - {name: PANDO_ADMIN, value: "127.0.0.1:7080"} # for kubectl exec and port-forward
        - {name: PANDO_PROBES, value: "0.0.0.0:7081"}
        - {name: PANDO_SECRET, valueFrom: {secretKeyRef: {name: polls, key: secret}}}
        - {name: PANDO_TOKEN, valueFrom: {secretKeyRef: {name: polls, key: token}}}
        - {name: GOMEMLIMIT, value: 900MiB} # about 90% of the memory limit
        ports:
        - {name: cluster, containerPort: 7101}
        - {name: http, containerPort: 8080}
        - {name: probes, containerPort: 7081}
        # The startup probe uses /alive, because a restart would not help a node that waits for others.
        # Without their own grace period, the next two probes would let a frozen process use up that of the pod.
        startupProbe: {httpGet: {path: /alive, port: probes}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 300, terminationGracePeriodSeconds: 5}
        livenessProbe: {httpGet: {path: /alive, port: probes}, periodSeconds: 10, timeoutSeconds: 2, failureThreshold: 6, terminationGracePeriodSeconds: 5}
        readinessProbe: {httpGet: {path: /ready, port: probes}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2}
        lifecycle:
          preStop: {httpGet: {path: "/safe-to-stop?wait=2m", port: probes}} # waits until the other nodes are ready
        resources: {requests: {cpu: "1", memory: 1Gi}, limits: {memory: 1Gi}}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
