# Pauses the rolling update of a StatefulSet with the label pando-cluster while one of its pods is not ready.
# Such updates ignore disruption budgets, and Kubernetes may otherwise stop a second pod while the first is down.
# Apply it once per Kubernetes cluster, as its administrator. It needs Kubernetes 1.30.
# Do not delete and recreate the binding. See docs/operations/kubernetes.md#updates for what the policy does not cover.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: pando-updates}
spec:
  failurePolicy: Ignore # a fault here must not block other StatefulSets
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  - name: by-the-controller
    expression: >-
      request.userInfo.username in ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
  # Scaling down deletes the pods whose index is at least the number of replicas.
  - name: isUpdate
    expression: >-
      oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid) &&
      int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) < params.spec.replicas
  - name: podIsReady
    expression: oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  - name: allAreReady
    expression: params.status.?readyReplicas.orValue(0) >= params.spec.replicas
  validations:
  - expression: "!variables.isUpdate || !variables.podIsReady || variables.allAreReady"
    message: the update waits until all pods are ready; if it repairs the pod that is down, delete that pod
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: pando-updates}
spec:
  policyName: pando-updates
  validationActions: [Deny]
  paramRef:
    selector: {matchLabels: {pando-cluster: "true"}}
    parameterNotFoundAction: Allow
