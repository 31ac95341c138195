# A region of three workers with TLS and tokens. docs/regions.md#operating-a-region explains how to create the three secrets.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: converge
resources:
  - deployment.yaml
  - service.yaml
  - service-admin.yaml
  - service-link.yaml
  - shared-volume.yaml
  - disruption-budget.yaml
configMapGenerator:
  - name: converge-worker
    files: [node.conf]
images:
  # The registry to which you pushed the image.
  - name: converge
    newName: registry.example/converge
    newTag: 0.8.0
