# The first contact for other regions. If they run outside this cluster, change the type to LoadBalancer. They then
# connect to each worker at its pod's address, so port 25551 of the pods must be routable from there as well.
apiVersion: v1
kind: Service
metadata:
  name: converge-link
spec:
  type: ClusterIP
  # A new region must reach the others before its workers become ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: converge-worker }
  ports:
    - { name: remote, port: 25551 }
