# Keeps a majority during maintenance.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: converge
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: converge }
