# A name for each node. Nodes need each other while they start and drain, so also when they are not ready.
apiVersion: v1
kind: Service
metadata:
  name: converge-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: converge }
  ports:
    - { name: https, port: 8551 }
    - { name: remote, port: 25551 }
    - { name: link, port: 25552 }
