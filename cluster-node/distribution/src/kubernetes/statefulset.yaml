apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: converge
spec:
  replicas: 3
  serviceName: converge-nodes
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: converge }
  template:
    metadata:
      labels: { app.kubernetes.io/name: converge }
    spec:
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
            matchLabels: { app.kubernetes.io/name: converge }
      containers:
        - name: converge
          image: converge
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - { name: CONVERGE_LOG, value: json }
          ports:
            - { name: https, containerPort: 8551 }
            - { name: remote, containerPort: 25551 }
            - { name: actors, containerPort: 25552 }
          # Allows ten minutes, because a node loads its entire store before it listens.
          startupProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/live }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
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
            - { name: data, mountPath: /var/lib/converge }
            - { name: config, mountPath: /etc/converge, readOnly: true }
            # SQLite's driver unpacks its native library there.
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          projected:
            defaultMode: 288 # r--r-----
            sources:
              - configMap: { name: converge }
              - secret: { name: converge-tls }
              - secret: { name: converge-tokens }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
