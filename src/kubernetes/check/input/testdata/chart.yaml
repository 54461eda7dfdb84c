# What rendered charts hold. All of it runs in a real cluster that has what these objects expect.
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, annotations: null, creationTimestamp: null }
spec:
  selector: { matchLabels: { app: web } }
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 25% } }
  template:
    metadata: { labels: { app: web }, annotations: null }
    spec:
      serviceAccountName: web
      priorityClassName: important
      readinessGates: [{ conditionType: target-health.elbv2.k8s.aws/web }]
      tolerations: [{ key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 60 }]
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: example.com/rack, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }
      initContainers:
        - { name: wait, image: busybox, command: [sh, -c, "until nc db 5432; do sleep 1; done"] }
        - { name: proxy, image: envoy, restartPolicy: Always, ports: [{ name: https, containerPort: 8443 }], resources: { requests: { cpu: 10m } } }
      containers:
        - name: web
          image: web:1
          args: [--metrics=:9090]
          envFrom: [{ configMapRef: { name: web } }]
          env:
            - { name: EMPTY, value: null }
            - { name: DB_HOST, value: db }
            - { name: JAVA_OPTS, value: -Xmx512m }
            - { name: TOKEN, valueFrom: { secretKeyRef: { name: filled-later, key: token } } }
            - { name: CERT, valueFrom: { secretKeyRef: { name: made-by-a-hook, key: cert } } }
          ports: [{ name: http, containerPort: 8080 }]
          resources: { requests: { cpu: 100m, ephemeral-storage: 1Gi }, limits: { memory: 1Gi } }
          startupProbe: { tcpSocket: { port: 8080 } }
          readinessProbe: { httpGet: { path: /ready, port: http } }
          livenessProbe: { exec: { command: ["true"] } }
          lifecycle: { preStop: { exec: { command: [sleep, "5"] } } }
          volumeMounts: [{ name: uploads, mountPath: /uploads }, { name: all, mountPath: /etc/web }]
      volumes:
        - { name: uploads, persistentVolumeClaim: { claimName: uploads } }
        - { name: all, projected: { sources: [{ configMap: { name: web, items: [{ key: MODE, path: mode }] } }] } }
        - { name: unused, configMap: { name: web, items: [{ key: nothing, path: nothing }] } }
        - { name: scratch, emptyDir: null }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  clusterIP: 172.20.0.10
  ipFamilyPolicy: RequireDualStack
  selector: { app: web }
  ports: [{ name: http, port: 80, targetPort: http }, { name: https, port: 443, targetPort: https }, { name: metrics, port: 9090 }]
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }, minReplicas: 2, maxReplicas: 4, targetCPUUtilizationPercentage: 80 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec:
  rules:
    - http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }
          - { path: /old, pathType: Prefix, backend: { service: { name: redirect, port: { name: use-annotation } } } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: web, namespace: edge }
spec: { rules: [{ backendRefs: [{ name: web, namespace: default, port: 80 }, { name: next, port: 80, weight: 0 }] }] }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: web }
spec:
  podSelector: {}
  ingress: [{}]
  egress: [{ ports: [{ port: 53, protocol: UDP }] }, { to: [{ podSelector: {} }] }]
---
{ apiVersion: v1, kind: ConfigMap, metadata: { name: web }, data: { MODE: fast, NOTHING: null } }
---
{ apiVersion: v1, kind: Secret, metadata: { name: filled-later, annotations: null }, data: null }
---
apiVersion: v1
kind: Secret
metadata: { name: registry }
type: kubernetes.io/dockerconfigjson
stringData: { .dockerconfigjson: '{"auths":{}}' }
---
{ apiVersion: v1, kind: ServiceAccount, metadata: { name: web } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: web }
rules: [{ apiGroups: [""], resources: [secrets, pods], verbs: [patch] }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: web }
webhooks:
  - name: widgets.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: { service: { namespace: default, name: web } }
    rules: [{ apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets] }]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1.example.com }
spec: { group: example.com, version: v1, groupPriorityMinimum: 100, versionPriority: 100, service: { namespace: default, name: web } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      schedulerName: stork
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: disks } } }]
      containers:
        - { name: db, image: "postgres:17", env: null, ports: [{ containerPort: 5432 }], resources: { requests: { cpu: "48", memory: 200Gi } } }
      volumes:
        - name: temporary
          ephemeral: { volumeClaimTemplate: { spec: { storageClassName: scratch, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } } }
  volumeClaimTemplates:
    - { metadata: { name: data }, spec: { storageClassName: fast, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Ti } } } }
    - { metadata: { name: log }, spec: { storageClassName: "", accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
---
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: fast }, provisioner: ebs.csi.aws.com }
---
{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { clusterIP: None, selector: { app: db } } }
---
{ apiVersion: v1, kind: Service, metadata: { name: db-primary }, spec: { selector: { app: db, role: primary }, ports: [{ port: 5432 }] } }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent, namespace: kube-system }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      nodeSelector: { kubernetes.io/os: windows }
      containers: [{ name: agent, image: agent, ports: [{ containerPort: 53, protocol: UDP }], resources: { limits: { nvidia.com/gpu: 1 } } }]
      volumes: [{ name: logs, hostPath: { path: /var/log } }, { name: keys, csi: { driver: secrets-store.csi.k8s.io } }]
---
apiVersion: v1
kind: Service
metadata: { name: agent, namespace: kube-system }
spec: { type: LoadBalancer, selector: { app: agent }, ports: [{ port: 53, protocol: UDP }] }
---
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: { name: api }
spec:
  replicas: 1
  strategy: { canary: { maxUnavailable: 1, maxSurge: 0, steps: [{ pause: {} }] } }
  workloadRef: { apiVersion: apps/v1, kind: Deployment, name: api }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: api }
spec:
  replicas: 0
  selector: { matchLabels: { app: api } }
  template: { metadata: { labels: { app: api } }, spec: { containers: [{ name: api, image: api }] } }
---
{ apiVersion: v1, kind: Service, metadata: { name: api }, spec: { selector: { app: api }, ports: [{ port: 80 }] } }
---
{ apiVersion: gateway.networking.k8s.io/v1, kind: GRPCRoute, metadata: { name: api }, spec: { rules: [{ backendRefs: [{ name: api, port: 80 }] }] } }
---
apiVersion: batch/v1
kind: Job
metadata: { generateName: migrate-, annotations: { argocd.argoproj.io/hook: PreSync } }
spec:
  ttlSecondsAfterFinished: 0
  template: { metadata: { labels: { app: web } }, spec: { restartPolicy: Never, containers: [{ name: migrate, image: web:1 }] } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: backup }
spec:
  schedule: "0 3 * * *"
  jobTemplate: { spec: { template: { spec: { restartPolicy: OnFailure, containers: [{ name: backup, image: backup }] } } } }
---
apiVersion: v1
kind: Pod
metadata: { name: web-test, annotations: { helm.sh/hook: test } }
spec: { restartPolicy: Never, containers: [{ name: test, image: busybox, command: [wget, web] }] }
---
{ apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: { name: web }, spec: { endpoints: [{ port: metrics }] } }
---
{ apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: { name: orders, namespace: data }, spec: { instances: 3 } }
---
{ apiVersion: serving.knative.dev/v1, kind: Service, metadata: { name: hello, namespace: data }, spec: { template: { spec: { containers: [{ image: hello }] } } } }
