# Three nodes with TLS and tokens. docs/install.md explains how to create the two secrets.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: converge
resources:
  - statefulset.yaml
  - service.yaml
  - service-nodes.yaml
  - disruption-budget.yaml
configMapGenerator:
  - name: converge
    files: [node.conf]
images:
  # The registry to which you pushed the image.
  - name: converge
    newName: registry.example/converge
    newTag: 0.8.0
