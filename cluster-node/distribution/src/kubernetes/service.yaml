# The client-facing service. It routes to any ready node.
apiVersion: v1
kind: Service
metadata:
  name: converge
spec:
  selector: { app.kubernetes.io/name: converge }
  ports:
    - { name: https, port: 8551 }
