# The client-facing service. Any ready worker takes any request.
apiVersion: v1
kind: Service
metadata:
  name: converge-region
spec:
  selector: { app.kubernetes.io/name: converge-worker }
  ports:
    - { name: https, port: 8551 }
