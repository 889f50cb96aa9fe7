# The key-value server of examples/kv on three pods, each with its own volume.
# Build the image and create the secrets kv and kv-tls first: see docs/operations/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kv}
automountServiceAccountToken: false
---
# Gives each pod a DNS name that stays the same when its IP address changes.
apiVersion: v1
kind: Service
metadata: {name: kv-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # pods must find each other before they can become ready
  selector: {app: kv}
  ports: [{name: cluster, port: 7101, targetPort: cluster}]
---
# Routes clients to pods that are ready.
apiVersion: v1
kind: Service
metadata: {name: kv}
spec:
  selector: {app: kv}
  ports: [{name: clients, port: 7001, targetPort: clients}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: kv}
spec:
  podSelector: {matchLabels: {app: kv}}
  ingress:
  - from: [{podSelector: {matchLabels: {app: kv}}}]
    ports: [{port: cluster}]
  - ports: [{port: clients}, {port: probes}] # add "from" to admit only your clients and Prometheus
---
# Two of the three replicas of each shard must stay available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kv}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: kv}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
  labels: {pando-cluster: "true"} # for update-policy.yaml
spec:
  serviceName: kv-nodes
  replicas: 3
  podManagementPolicy: Parallel # the first pod cannot become ready alone
  minReadySeconds: 10
  selector: {matchLabels: {app: kv}}
  template:
    metadata:
      labels: {app: kv}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7081"}
    spec:
      serviceAccountName: kv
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
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: kv}}}
      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: kv}}}
      containers:
      - name: kv
        image: registry.example/kv:1
        args:
        - node
        - -listen=0.0.0.0:7101
        - -advertise=$(POD_NAME).$(DOMAIN):7101
        - -seeds=kv-0.$(DOMAIN):7101,kv-1.$(DOMAIN):7101,kv-2.$(DOMAIN):7101
        - -symmetric
        - -tls-cert=/tls/tls.crt
        - -tls-key=/tls/tls.key
        - -tls-ca=/tls/ca.crt
        - -clients=0.0.0.0:7001
        - -requirepass-file=/secrets/password
        - -admin=127.0.0.1:7080 # for kubectl port-forward
        - -probes=0.0.0.0:7081
        - -dir=/data
        - -maxmemory=2800mb # about 700 MB of keys and values
        - -maxmemory-clients=256mb
        - -log-json
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        # The pod's DNS search path adds the cluster's domain. A rolling update cannot change these names.
        - {name: DOMAIN, value: kv-nodes.$(POD_NAMESPACE).svc}
        - {name: PANDO_TOKEN, valueFrom: {secretKeyRef: {name: kv, key: token}}}
        - {name: GOMEMLIMIT, value: 3600MiB} # about 90% of the memory limit
        ports:
        - {name: cluster, containerPort: 7101}
        - {name: clients, containerPort: 7001}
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
        - {name: tls, mountPath: /tls, readOnly: true}
        - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
      - {name: tls, secret: {secretName: kv-tls, defaultMode: 0440}}
      - {name: secrets, secret: {secretName: kv, defaultMode: 0440, items: [{key: password, path: password}]}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
