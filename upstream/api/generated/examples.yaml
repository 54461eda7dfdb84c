# Valid objects, from which the generator starts. It gives them names. Every resource that takes writes needs one.
- apiVersion: v1
  kind: Pod
  metadata: { labels: &labels { app: web } }
  spec: &plain
    containers: &containers [{ name: main, image: "example.com/web:1" }]
  status: &podStatus
    phase: Running
    conditions: [{ type: Ready, status: "True", lastTransitionTime: &time "2020-01-02T03:04:05Z" }]
    hostIP: 192.0.2.1
    podIP: 10.1.0.5
    podIPs: [{ ip: 10.1.0.5 }]
    containerStatuses: [{ name: main, image: web, imageID: "", ready: true, restartCount: 0, state: { running: { startedAt: *time } } }]
- apiVersion: v1
  kind: Pod
  metadata: { labels: *labels, annotations: { example.com/note: a } }
  spec: &rich
    containers:
      - name: main
        image: web
        command: [serve]
        ports: [{ name: http, containerPort: 8080 }, { containerPort: 53, protocol: UDP }]
        env:
          - { name: A, value: b }
          - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          - { name: CPU, valueFrom: { resourceFieldRef: { resource: limits.cpu } } }
          - { name: KEY, valueFrom: { secretKeyRef: { name: keys, key: a } } }
        envFrom: [{ configMapRef: { name: settings } }]
        resources: { requests: { cpu: 0.25, memory: 64Mi }, limits: { cpu: 1000m, memory: 1024Mi } }
        volumeMounts: [{ name: data, mountPath: /data }]
        livenessProbe: { httpGet: { port: http } }
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 5 }
        lifecycle: { preStop: { exec: { command: [stop] } } }
        securityContext: { runAsUser: 1000, capabilities: { drop: [ALL] }, seccompProfile: { type: RuntimeDefault } }
    initContainers: [{ name: init, image: "init:2" }]
    volumes: [{ name: data, emptyDir: { sizeLimit: 1Gi } }, { name: settings, configMap: { name: settings, items: [{ key: a, path: a }] } }]
  status: *podStatus
- apiVersion: v1
  kind: Pod
  metadata: { labels: *labels }
  spec:
    containers: *containers
    nodeSelector: { disk: ssd }
    tolerations: [{ key: a, operator: Equal, value: b, effect: NoExecute, tolerationSeconds: 10 }]
    schedulingGates: [{ name: example.com/gate }]
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: &nodes
          nodeSelectorTerms: [{ matchExpressions: [{ key: zone, operator: In, values: [a] }] }]
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - { weight: 10, podAffinityTerm: { topologyKey: zone, labelSelector: &selector { matchLabels: *labels } } }
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: *selector }]
    securityContext: { fsGroup: 2000, sysctls: [{ name: kernel.shm_rmid_forced, value: "1" }] }
    dnsConfig: { nameservers: [192.0.2.53], options: [{ name: ndots, value: "2" }] }
    hostAliases: [{ ip: 192.0.2.7, hostnames: [db] }]
  status: { phase: Pending }
- apiVersion: v1
  kind: Pod
  spec:
    containers: *containers
    nodeName: node-1
    restartPolicy: Never
    volumes:
      - { name: a, secret: { secretName: keys } }
      - { name: b, hostPath: { path: /var/log, type: Directory } }
      - { name: c, persistentVolumeClaim: { claimName: data } }
      - { name: d, projected: { sources: [{ serviceAccountToken: { path: token } }, { downwardAPI: { items: [{ path: a, fieldRef: { fieldPath: metadata.labels } }] } }] } }
      - { name: e, csi: { driver: csi.example.com } }
      - { name: f, nfs: { server: nfs.example.com, path: /a } }
      - { name: g, ephemeral: { volumeClaimTemplate: { spec: &claim { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } } } }
  status: { phase: Succeeded }
- { apiVersion: v1, kind: PodTemplate, template: &template { metadata: { labels: *labels }, spec: *plain } }
- { apiVersion: v1, kind: ReplicationController, spec: { replicas: 2, selector: *labels, template: *template }, status: &replicas { replicas: 2, readyReplicas: 1 } }
- { apiVersion: v1, kind: ConfigMap, data: { a: b, c.txt: d }, binaryData: { e: AAEC } }
- { apiVersion: v1, kind: Secret, data: { a: YQ== }, stringData: { b: c } }
- { apiVersion: v1, kind: Secret, type: kubernetes.io/tls, data: { tls.crt: YQ==, tls.key: YQ== } }
- { apiVersion: v1, kind: ServiceAccount, imagePullSecrets: [{ name: pull }], secrets: [{ name: keys }] }
- apiVersion: v1
  kind: Service
  spec: { selector: *labels, ports: [{ name: http, port: 80, targetPort: http }, { name: dns, port: 53, protocol: UDP }] }
  status: { conditions: &conditions [{ type: Ready, status: "True", reason: Done, message: done, lastTransitionTime: *time }] }
- apiVersion: v1
  kind: Service
  spec: { type: LoadBalancer, ports: [{ port: 443 }], externalTrafficPolicy: Local, loadBalancerSourceRanges: [192.0.2.0/24], sessionAffinity: ClientIP }
  status: &balanced { loadBalancer: { ingress: [{ ip: 192.0.2.9 }, { hostname: lb.example.com }] } }
- { apiVersion: v1, kind: Service, spec: { clusterIP: None, selector: *labels }, status: {} }
- { apiVersion: v1, kind: Service, spec: { type: ExternalName, externalName: db.example.com }, status: {} }
- apiVersion: v1
  kind: Endpoints
  subsets: [{ addresses: [{ ip: 10.1.0.5, nodeName: node-1, targetRef: &pod { kind: Pod, name: web, namespace: default } }], ports: [{ name: http, port: 80 }] }]
- { apiVersion: v1, kind: Event, involvedObject: *pod, reason: Started, message: started, type: Normal, count: 1, firstTimestamp: *time, source: { component: web } }
- apiVersion: events.k8s.io/v1
  kind: Event
  regarding: *pod
  eventTime: &microTime "2020-01-02T03:04:05.000006Z"
  reportingController: example.com/web
  reportingInstance: web-1
  action: Start
  reason: Started
  note: started
  type: Normal
- apiVersion: v1
  kind: LimitRange
  spec: { limits: [{ type: Container, max: { cpu: "2" }, min: { cpu: 100m }, default: { memory: 1Gi } }, { type: PersistentVolumeClaim, max: { storage: 1Ti } }] }
- { apiVersion: v1, kind: ResourceQuota, spec: { hard: { pods: "10", requests.cpu: "4" }, scopes: [NotTerminating] }, status: { hard: { pods: "10" }, used: { pods: "1" } } }
- { apiVersion: v1, kind: Namespace, spec: {}, status: { phase: Active } }
- apiVersion: v1
  kind: Node
  spec: { podCIDR: 10.1.0.0/24, providerID: "example://a", taints: [{ key: a, value: b, effect: NoSchedule }] }
  status:
    capacity: { cpu: "4", memory: 8Gi, pods: "110" }
    addresses: [{ type: InternalIP, address: 192.0.2.1 }]
    conditions: [{ type: Ready, status: "True", lastHeartbeatTime: *time }]
- { apiVersion: v1, kind: PersistentVolumeClaim, spec: *claim, status: { phase: Bound, accessModes: [ReadWriteOnce], capacity: { storage: 1Gi } } }
- apiVersion: v1
  kind: PersistentVolume
  spec: &volume { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], csi: { driver: csi.example.com, volumeHandle: a } }
  status: { phase: Available }
- apiVersion: v1
  kind: PersistentVolume
  spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteMany], storageClassName: fast, local: { path: /a }, nodeAffinity: { required: *nodes } }
  status: { phase: Bound }
- apiVersion: apps/v1
  kind: Deployment
  spec: { replicas: 2, selector: *selector, template: *template, strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 10% } } }
  status: *replicas
- { apiVersion: apps/v1, kind: Deployment, spec: { selector: *selector, template: { metadata: { labels: *labels }, spec: *rich } }, status: *replicas }
- { apiVersion: apps/v1, kind: ReplicaSet, spec: { selector: *selector, template: *template }, status: *replicas }
- apiVersion: apps/v1
  kind: StatefulSet
  spec: { serviceName: web, selector: *selector, template: *template, volumeClaimTemplates: [{ metadata: { name: data }, spec: *claim }] }
  status: *replicas
- apiVersion: apps/v1
  kind: DaemonSet
  spec: { selector: *selector, template: *template }
  status: { currentNumberScheduled: 1, desiredNumberScheduled: 1, numberMisscheduled: 0, numberReady: 1 }
- { apiVersion: apps/v1, kind: ControllerRevision, revision: 1, data: { spec: { a: b } } }
- apiVersion: batch/v1
  kind: Job
  spec: &job { template: &once { spec: { restartPolicy: Never, containers: *containers } } }
  status: { active: 1, startTime: *time }
- apiVersion: batch/v1
  kind: Job
  spec:
    template: *once
    completionMode: Indexed
    completions: 3
    parallelism: 2
    podFailurePolicy: { rules: [{ action: FailJob, onExitCodes: { operator: In, values: [1] } }] }
    successPolicy: { rules: [{ succeededIndexes: 0-1 }] }
  status: { succeeded: 1, completedIndexes: "0", startTime: *time }
- { apiVersion: batch/v1, kind: CronJob, spec: { schedule: "*/5 * * * *", timeZone: Europe/Paris, jobTemplate: { spec: *job } }, status: { lastScheduleTime: *time } }
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  spec:
    scaleTargetRef: &target { apiVersion: apps/v1, kind: Deployment, name: web }
    maxReplicas: 5
    metrics:
      - { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }
      - { type: Pods, pods: { metric: { name: load }, target: { type: AverageValue, averageValue: "10" } } }
    behavior: { scaleDown: { policies: [{ type: Pods, value: 1, periodSeconds: 60 }] } }
  status: &scaled { currentReplicas: 1, desiredReplicas: 2 }
- { apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, spec: { scaleTargetRef: *target, maxReplicas: 5, targetCPUUtilizationPercentage: 50 }, status: *scaled }
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  spec: { minAvailable: 50%, selector: *selector }
  status: { disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2, conditions: *conditions }
- apiVersion: certificates.k8s.io/v1
  kind: CertificateSigningRequest
  spec: { signerName: example.com/web, usages: [client auth], request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHTk1FRUNBUUF3RGpFTU1Bb0dBMVVFQXd3RGQyVmlNQ293QlFZREsyVndBeUVBZzRVRVdjcmh4MkV2WDdHZQpXeW9zRzlQSllRdUdnWTFUYWlYRzZMbzdhc3FnQURBRkJnTXJaWEFEUVFCZ2xTa0QyTDNtUk5TRjk0SnNlbVhrCmtybDRWbEFadEZvU0kxNnpLckZJTXkvYUtCSktubDlFOTJkMHF0OXdKT3BNdWhoOXNiSitzVlF0dzltOVMzc0sKLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg== }
  status: { conditions: [{ type: Approved, status: "True", reason: Fine }] }
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  spec:
    ingressClassName: web
    tls: [{ hosts: [web.example.com], secretName: keys }]
    rules: [{ host: web.example.com, http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] } }]
  status: *balanced
- { apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: { controller: example.com/web, parameters: { apiGroup: example.com, kind: Settings, name: a } } }
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  spec:
    podSelector: *selector
    ingress: [{ from: [{ ipBlock: { cidr: 10.0.0.0/8, except: [10.1.0.0/16] } }, { namespaceSelector: {} }], ports: [{ port: 80, endPort: 90 }] }]
    egress: [{ to: [{ podSelector: *selector }] }]
- { apiVersion: networking.k8s.io/v1, kind: IPAddress, spec: { parentRef: { group: example.com, resource: widgets, namespace: default, name: a } } }
- { apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, spec: { cidrs: [10.200.0.0/24] }, status: { conditions: *conditions } }
- apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  addressType: IPv4
  endpoints: [{ addresses: [10.1.0.5], conditions: { ready: true }, nodeName: node-1, hints: { forZones: [{ name: a }] } }]
  ports: [{ name: http, port: 80 }]
- { apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: [&rule { apiGroups: [""], resources: [pods], verbs: [get] }] }
- { apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, rules: [*rule, { nonResourceURLs: [/healthz], verbs: [get] }] }
- { apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, roleRef: { kind: Role, name: reader }, subjects: &subjects [{ kind: User, name: ann }, { kind: ServiceAccount, name: web, namespace: default }] }
- { apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, roleRef: { kind: ClusterRole, name: reader }, subjects: *subjects }
- { apiVersion: storage.k8s.io/v1, kind: CSIDriver, spec: { attachRequired: false, tokenRequests: [{ audience: a, expirationSeconds: 600 }] } }
- { apiVersion: storage.k8s.io/v1, kind: CSINode, spec: { drivers: [{ name: csi.example.com, nodeID: a, topologyKeys: [zone], allocatable: { count: 8 } }] } }
- { apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, storageClassName: fast, capacity: 10Gi, nodeTopology: *selector }
- { apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: csi.example.com, parameters: { a: b }, allowedTopologies: [{ matchLabelExpressions: [{ key: zone, values: [a] }] }] }
- { apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, spec: { attacher: csi.example.com, nodeName: node-1, source: { persistentVolumeName: data } }, status: { attached: true } }
- { apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, driverName: csi.example.com, parameters: { iops: "100" } }
- { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 100, description: high }
- { apiVersion: coordination.k8s.io/v1, kind: Lease, spec: { holderIdentity: a, leaseDurationSeconds: 15, renewTime: *microTime } }
- { apiVersion: node.k8s.io/v1, kind: RuntimeClass, handler: runc, overhead: { podFixed: { cpu: 100m } }, scheduling: { nodeSelector: { disk: ssd } } }
- { apiVersion: resource.k8s.io/v1, kind: DeviceClass, spec: { selectors: [{ cel: { expression: 'device.driver == "gpu.example.com"' } }], config: [{ opaque: { driver: gpu.example.com, parameters: { a: b } } }] } }
- apiVersion: resource.k8s.io/v1
  kind: ResourceClaim
  spec: &devices { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu } }], constraints: [{ matchAttribute: example.com/model }] } }
  status:
    allocation: { devices: { results: [{ request: gpu, driver: gpu.example.com, pool: a, device: gpu-0 }] } }
    reservedFor: [{ resource: pods, name: web, uid: "1" }]
- { apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, spec: { spec: *devices } }
- apiVersion: resource.k8s.io/v1
  kind: ResourceSlice
  spec:
    driver: gpu.example.com
    nodeName: node-1
    pool: { name: a, generation: 1, resourceSliceCount: 1 }
    devices: [{ name: gpu-0, attributes: { model: { string: a } }, capacity: { memory: { value: 8Gi } } }]
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: FlowSchema
  spec:
    priorityLevelConfiguration: { name: workload-low }
    distinguisherMethod: { type: ByUser }
    rules:
      - subjects: [{ kind: User, user: { name: ann } }]
        resourceRules: [{ verbs: [get], apiGroups: [""], resources: [pods], namespaces: ["*"] }]
        nonResourceRules: [{ verbs: ["*"], nonResourceURLs: [/healthz] }]
  status: &flowing { conditions: [{ type: Fine, status: "True" }] }
- { apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: PriorityLevelConfiguration, spec: { type: Limited, limited: { limitResponse: { type: Queue, queuing: { queues: 16 } } } }, status: *flowing }
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  webhooks: &webhooks
    - name: check.example.com
      admissionReviewVersions: [v1]
      sideEffects: None
      clientConfig: { service: { namespace: default, name: web } }
      rules: &widgets [{ apiGroups: [example.org], apiVersions: [v1], operations: [CREATE], resources: [widgets] }]
      matchConditions: [{ name: named, expression: "object.metadata.name != 'a'" }]
- { apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, webhooks: *webhooks }
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  spec: { matchConstraints: { resourceRules: *widgets }, variables: [{ name: size, expression: object.spec.size }], validations: [{ expression: variables.size < 5, message: too large }] }
  status: { observedGeneration: 1, conditions: *conditions }
- { apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, spec: { policyName: missing, validationActions: [Deny], paramRef: { name: a, parameterNotFoundAction: Deny } } }
- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicy
  spec:
    matchConstraints: { resourceRules: *widgets }
    reinvocationPolicy: Never
    mutations: [{ patchType: ApplyConfiguration, applyConfiguration: { expression: "Object{spec: Object.spec{size: 1}}" } }]
- { apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, spec: { policyName: missing } }
- { apiVersion: apiregistration.k8s.io/v1, kind: APIService, spec: { group: NAME.example.org, version: v1, groupPriorityMinimum: 100, versionPriority: 10 } }
- { apiVersion: authentication.k8s.io/v1, kind: SelfSubjectReview }
- { apiVersion: authentication.k8s.io/v1, kind: TokenReview, spec: { token: wrong } }
- { apiVersion: authorization.k8s.io/v1, kind: SubjectAccessReview, spec: { user: bob, resourceAttributes: &access { namespace: default, verb: get, resource: pods } } }
- { apiVersion: authorization.k8s.io/v1, kind: LocalSubjectAccessReview, spec: { user: bob, resourceAttributes: *access } }
- { apiVersion: authorization.k8s.io/v1, kind: SelfSubjectAccessReview, spec: { nonResourceAttributes: { verb: get, path: /healthz } } }
- { apiVersion: authorization.k8s.io/v1, kind: SelfSubjectRulesReview, spec: { namespace: default } }
- { apiVersion: v1, kind: Binding, target: { kind: Node, name: node-1 } }

# The definitions are also created as they are, for the objects below.
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  spec:
    group: NAME.example.com
    scope: Namespaced
    names: { plural: widgets, kind: Widget }
    versions:
      - name: v1
        served: true
        storage: true
        subresources: { status: {}, scale: { specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas } }
        additionalPrinterColumns: [{ name: Size, type: integer, jsonPath: .spec.size }]
        schema:
          openAPIV3Schema:
            type: object
            properties:
              spec:
                type: object
                required: [size]
                x-kubernetes-validations: [{ rule: "!has(self.replicas) || self.replicas <= 100" }]
                properties:
                  size: { type: integer, minimum: 1, maximum: 1000 }
                  replicas: { type: integer, default: 1 }
                  colour: { type: string, enum: [red, blue], default: red }
                  owner: { type: string, pattern: "^[a-z]+$", maxLength: 20, x-kubernetes-validations: [{ rule: self == oldSelf }] }
                  since: { type: string, format: date-time, nullable: true }
                  share: { x-kubernetes-int-or-string: true }
                  ratio: { type: number }
                  tags: { type: array, items: { type: string }, x-kubernetes-list-type: set, maxItems: 3 }
                  limits: { type: object, additionalProperties: { type: string } }
                  parts:
                    type: array
                    x-kubernetes-list-type: map
                    x-kubernetes-list-map-keys: [name]
                    items: { type: object, required: [name], properties: { name: { type: string }, spare: { type: boolean, default: false } } }
              status: { type: object, properties: { replicas: { type: integer }, phase: { type: string } } }
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  spec:
    group: NAME.example.com
    scope: Cluster
    names: { plural: gadgets, kind: Gadget }
    versions:
      - { name: v1, served: true, storage: true, schema: &open { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
      - { name: v2, served: true, storage: false, schema: *open }
- apiVersion: test.example.com/v1
  kind: Widget
  spec: { size: 2, colour: blue, owner: ann, since: *time, share: 10%, ratio: 0.5, tags: [a, b], limits: { a: b }, parts: [{ name: a }, { name: b, spare: true }] }
  status: { replicas: 1, phase: Running }
- { apiVersion: test.example.com/v1, kind: Widget, spec: { size: 1, replicas: 3 }, status: { replicas: 3 } }
- { apiVersion: test.example.com/v1, kind: Gadget, spec: { size: 1, parts: [{ name: a }], limits: { a: b } } }
- { apiVersion: test.example.com/v2, kind: Gadget, spec: { size: 1, tags: [a] } }
