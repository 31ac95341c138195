# For converge status and the console. Unlike converge-region, it also leads to workers that are not ready, as all are
# while the database is down. Do not send clients here.
apiVersion: v1
kind: Service
metadata:
  name: converge-admin
spec:
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: converge-worker }
  # A sign-in to the console lasts until the worker that issued it stops.
  sessionAffinity: ClientIP
  ports:
    - { name: https, port: 8551 }
