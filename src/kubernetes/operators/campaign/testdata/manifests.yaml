apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Widget, plural: widgets }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, properties: { replicas: { type: integer, minimum: 0 } } }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: manager }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: manager }
rules:
  - { apiGroups: [example.com], resources: [widgets, widgets/status], verbs: [get, list, watch, update] }
  - { apiGroups: [""], resources: [secrets, configmaps], verbs: [list, watch, create, delete] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: manager }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: manager }
subjects: [{ kind: ServiceAccount, name: manager, namespace: default }]
