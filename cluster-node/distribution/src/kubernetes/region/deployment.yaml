apiVersion: apps/v1
kind: Deployment
metadata:
  name: converge-worker
spec:
  replicas: 3
  # A new worker joins before an old one hands over its partitions.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  # A worker that lacks a migration exits when it gets a partition, which must stop the rollout.
  minReadySeconds: 20
  selector:
    matchLabels: { app.kubernetes.io/name: converge-worker }
  template:
    metadata:
      labels: { app.kubernetes.io/name: converge-worker }
    spec:
      # Must exceed the sum of drain-time and stop-timeout in node.conf.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: converge-worker }
      containers:
        - name: converge
          image: converge
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - name: POD_TEMPLATE_HASH
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['pod-template-hash']" }
            - { name: CONVERGE_LOG, value: json }
          ports:
            - { name: https, containerPort: 8551 }
            - { name: remote, containerPort: 25551 }
            - { name: actors, containerPort: 25552 }
          startupProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/live }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/live }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/ready }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: scratch, mountPath: /var/lib/converge }
            - { name: shared, mountPath: /mnt/converge }
            - { name: config, mountPath: /etc/converge, readOnly: true }
            # SQLite's driver unpacks its native library there.
            - { name: tmp, mountPath: /tmp }
      volumes:
        # A worker has no data of its own, so its data directory can be empty at each start.
        - name: scratch
          emptyDir: {}
        - name: shared
          persistentVolumeClaim: { claimName: converge-shared }
        - name: config
          projected:
            defaultMode: 288 # r--r-----
            sources:
              - configMap: { name: converge-worker }
              - secret: { name: converge-worker-tls }
              - secret: { name: converge-tokens }
              - secret:
                  name: converge-database
                  items: [{ key: password, path: database-password }, { key: ca.crt, path: database-ca.crt }]
        - name: tmp
          emptyDir: {}
