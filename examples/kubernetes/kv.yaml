# The key-value server of examples/kv on three pods, each with a disk of its own:
#
#   kubectl apply -f examples/kubernetes/kv.yaml
#
# It wants an image whose entry point is the program: CGO_ENABLED=0 go build ./examples/kv
#
# Pods know each other by the names that a StatefulSet gives them, so they ask nothing of
# the API server and have no rights there. The network is trusted: docs/security.md.
# The admin port is for probes and questions. Set no PANDO_TOKEN: kv takes one on loopback only.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kv}
automountServiceAccountToken: false
---
# For the pods themselves: a name for each.
apiVersion: v1
kind: Service
metadata: {name: kv-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a pod becomes ready by joining, and joins by finding the others
  selector: {app: kv}
  ports: [{name: cluster, port: 7101, targetPort: cluster}]
---
# For clients: pods that are ready.
apiVersion: v1
kind: Service
metadata: {name: kv}
spec:
  selector: {app: kv}
  ports: [{name: clients, port: 7001, targetPort: clients}]
---
# Of the three copies of each slot two must stay.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kv}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: kv}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  serviceName: kv-nodes
  replicas: 3
  podManagementPolicy: Parallel # else the first pod waits for the second, which is not started
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      serviceAccountName: kv
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 90 # a node takes up to a minute to hand over and leave
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints: # machines that do not fail together
      - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: kv}}}
      containers:
      - name: kv
        image: registry.example/kv:1
        args:
        - node
        - -listen=0.0.0.0:7101
        - -advertise=$(POD_NAME).kv-nodes:7101
        - -seeds=kv-0.kv-nodes:7101,kv-1.kv-nodes:7101
        - -clients=0.0.0.0:7001
        - -admin=0.0.0.0:7080
        - -dir=/data
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        ports:
        - {name: cluster, containerPort: 7101}
        - {name: clients, containerPort: 7001}
        - {name: admin, containerPort: 7080}
        # No startup probe: a node that waits for the others is alive, and a restart would not help it.
        readinessProbe: {httpGet: {path: /ready, port: admin}, periodSeconds: 2, timeoutSeconds: 1, failureThreshold: 1}
        livenessProbe: {httpGet: {path: /alive, port: admin}, periodSeconds: 10, timeoutSeconds: 1, failureThreshold: 6}
        resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 1Gi}}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
