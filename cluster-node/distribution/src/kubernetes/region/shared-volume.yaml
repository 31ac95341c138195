# The shared directory, for attachments and cold telemetry. Set a storageClassName that supports ReadWriteMany.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: converge-shared
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 10Gi }
