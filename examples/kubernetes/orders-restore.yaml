# Restores a backup into a new volume for the first pod of orders-statefulset.yaml.
# Follow the steps in docs/operations/kubernetes.md. Afterwards, delete only the Job: the claim holds your data.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-orders-0
  labels: {app: orders}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}} # as in volumeClaimTemplates
---
apiVersion: batch/v1
kind: Job
metadata: {name: orders-restore}
spec:
  backoffLimit: 0 # another pod would not have the backup
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: # the node must own the files
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: restore
        image: registry.example/orders:1
        command:
        - sh
        - -c
        - until [ -e /upload/complete ]; do sleep 1; done; exec pandoctl restore /data /upload/backup
        resources: {requests: {cpu: "1", memory: 1Gi}, limits: {memory: 4Gi}}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: upload, mountPath: /upload}
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: data-orders-0}}
      - {name: upload, emptyDir: {}} # the machine's disk needs space for the backup
