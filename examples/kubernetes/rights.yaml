# The rights of pods that ask the API server for the other nodes (-discovery kubernetes:…) or
# keep the cluster's lease there (docs/operations/partitions.md). Take out what a program does not use.
#
#   kubectl apply -f examples/kubernetes/rights.yaml
#
# Its pods need serviceAccountName: pando.
apiVersion: v1
kind: ServiceAccount
metadata: {name: pando}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pando}
rules:
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pando}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pando}
subjects: [{kind: ServiceAccount, name: pando}]
