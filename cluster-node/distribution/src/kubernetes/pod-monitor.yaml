# Lets the Prometheus Operator scrape the nodes. It is not in kustomization.yaml, because it needs that operator's
# resource definitions, and a secret converge-metrics whose key "token" holds a token with the read role.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: converge
  namespace: converge
spec:
  # The alerting rules expect the job name "converge", which is this label's value.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: { app.kubernetes.io/name: converge }
  podMetricsEndpoints:
    - port: https
      scheme: https
      authorization:
        credentials: { name: converge-metrics, key: token }
      tlsConfig:
        ca:
          secret: { name: converge-tls, key: ca.crt }
        # Prometheus connects to a pod's address, so it needs a name that the certificate has.
        serverName: converge-0.converge-nodes.converge.svc.cluster.local
      relabelings:
        # A pod's address changes with each restart, but its name stays.
        - { sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance }
