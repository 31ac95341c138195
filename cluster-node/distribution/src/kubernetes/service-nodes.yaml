# A headless service with a DNS name per node. It includes unready pods, as nodes communicate while they start and drain.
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
    - { name: actors, port: 25552 }
