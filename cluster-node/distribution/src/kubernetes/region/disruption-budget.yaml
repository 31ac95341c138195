# Hands over the partitions of one worker at a time during maintenance.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: converge-worker
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: converge-worker }
