// Written by upstream/types from Kubernetes 1.36.3. Do not edit; see its README.
export const GROUPS = `
# admissionregistration.v1 io.k8s.api.admissionregistration.v1 admissionregistration.k8s.io/v1
ApplyConfiguration: expression string
AuditAnnotation: key!+ string, valueExpression!+ string
ExpressionWarning: 2:fieldRef!+ string, warning!+ string
JSONPatch: expression string
MatchCondition: name!+ string, expression!+ string
MatchResources atomic: namespaceSelector meta.v1.LabelSelector?, objectSelector meta.v1.LabelSelector?, resourceRules []NamedRuleWithOperations, excludeResourceRules []NamedRuleWithOperations, 7:matchPolicy string?
MutatingAdmissionPolicy kind: metadata meta.v1.ObjectMeta, spec MutatingAdmissionPolicySpec
MutatingAdmissionPolicyBinding kind: metadata meta.v1.ObjectMeta, spec MutatingAdmissionPolicyBindingSpec
MutatingAdmissionPolicyBindingSpec: policyName string, paramRef ParamRef?, matchResources MatchResources?
MutatingAdmissionPolicySpec: paramKind ParamKind?, matchConstraints MatchResources?, variables []Variable, mutations []Mutation, failurePolicy string?, matchConditions [name]MatchCondition, reinvocationPolicy string
MutatingWebhook: name!+ string, clientConfig!+ WebhookClientConfig, rules []RuleWithOperations, failurePolicy string?, 9:matchPolicy string?, 5:namespaceSelector meta.v1.LabelSelector?, 11:objectSelector meta.v1.LabelSelector?, 6:sideEffects!+ string?, timeoutSeconds int32?, admissionReviewVersions!+ []string, 10:reinvocationPolicy string?, 12:matchConditions [name]MatchCondition
MutatingWebhookConfiguration kind: metadata meta.v1.ObjectMeta, webhooks [name]MutatingWebhook
Mutation: 2:patchType!+ string, applyConfiguration ApplyConfiguration?, jsonPatch JSONPatch?
NamedRuleWithOperations atomic: resourceNames []string, ...RuleWithOperations
ParamKind atomic: apiVersion string, kind string
ParamRef atomic: name string, namespace string, selector meta.v1.LabelSelector?, parameterNotFoundAction string?
Rule: apiGroups []string, apiVersions []string, resources []string, scope string?
RuleWithOperations: operations []string, ...Rule
ServiceReference: namespace!+ string, name!+ string, path string?, port int32?
TypeChecking: expressionWarnings []ExpressionWarning
ValidatingAdmissionPolicy kind: metadata meta.v1.ObjectMeta, spec ValidatingAdmissionPolicySpec, status ValidatingAdmissionPolicyStatus
ValidatingAdmissionPolicyBinding kind: metadata meta.v1.ObjectMeta, spec! ValidatingAdmissionPolicyBindingSpec
ValidatingAdmissionPolicyBindingSpec: policyName! string, paramRef ParamRef?, matchResources MatchResources?, validationActions! [=]string~
ValidatingAdmissionPolicySpec: paramKind ParamKind?, matchConstraints MatchResources?, validations []Validation, failurePolicy string?, auditAnnotations []AuditAnnotation, matchConditions [name]MatchCondition, variables [name]Variable
ValidatingAdmissionPolicyStatus: observedGeneration int64, typeChecking TypeChecking?, conditions [type]meta.v1.Condition~
ValidatingWebhook: name!+ string, clientConfig!+ WebhookClientConfig, rules []RuleWithOperations, failurePolicy string?, 9:matchPolicy string?, 5:namespaceSelector meta.v1.LabelSelector?, 10:objectSelector meta.v1.LabelSelector?, 6:sideEffects!+ string?, timeoutSeconds int32?, admissionReviewVersions!+ []string, 11:matchConditions [name]MatchCondition
ValidatingWebhookConfiguration kind: metadata meta.v1.ObjectMeta, webhooks [name]ValidatingWebhook
Validation: expression!+ string, message string, reason string?, messageExpression string
Variable atomic: name!+ string, expression!+ string
WebhookClientConfig: 3:url string?, 1:service ServiceReference?, caBundle bytes
# apiextensions.v1 io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1 apiextensions.k8s.io/v1
ConversionRequest: uid+ string, desiredAPIVersion+ string, objects+ []any
ConversionResponse: uid+ string, convertedObjects+ []any, result+ meta.v1.Status
ConversionReview kind: request ConversionRequest?, response ConversionResponse?
CustomResourceColumnDefinition: name!+ string, type!+ string, format string, description string, priority int32, jsonPath!+ string
CustomResourceConversion: strategy!+ string, webhook WebhookConversion?
CustomResourceDefinition kind: metadata meta.v1.ObjectMeta, spec!+ CustomResourceDefinitionSpec, status CustomResourceDefinitionStatus
CustomResourceDefinitionCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string, observedGeneration int64
CustomResourceDefinitionNames: plural!+ string, singular string, shortNames []string, kind!+ string, listKind string, categories []string
CustomResourceDefinitionSpec: group!+ string, 3:names!+ CustomResourceDefinitionNames, scope!+ string, 7:versions!+ []CustomResourceDefinitionVersion, 9:conversion CustomResourceConversion?, preserveUnknownFields bool
CustomResourceDefinitionStatus: conditions+ [type]CustomResourceDefinitionCondition~, acceptedNames+ CustomResourceDefinitionNames, storedVersions+ []string, observedGeneration int64
CustomResourceDefinitionVersion: name!+ string, served!+ bool, storage!+ bool, 7:deprecated bool, deprecationWarning string?, 4:schema CustomResourceValidation?, subresources CustomResourceSubresources?, additionalPrinterColumns []CustomResourceColumnDefinition, 9:selectableFields []SelectableField
CustomResourceSubresourceScale: specReplicasPath!+ string, statusReplicasPath!+ string, labelSelectorPath string?
CustomResourceSubresourceStatus: 
CustomResourceSubresources: status CustomResourceSubresourceStatus?, scale CustomResourceSubresourceScale?
CustomResourceValidation: openAPIV3Schema JSONSchemaProps?
ExternalDocumentation: description string, url string
JSONSchemaProps: id string, $schema string, $ref string?, description string, type string, format string, title string, default any?, maximum float64?, exclusiveMaximum bool, minimum float64?, exclusiveMinimum bool, maxLength int64?, minLength int64?, pattern string, maxItems int64?, minItems int64?, uniqueItems bool, multipleOf float64?, enum []any, maxProperties int64?, minProperties int64?, required []string, items any?, allOf []JSONSchemaProps, oneOf []JSONSchemaProps, anyOf []JSONSchemaProps, not JSONSchemaProps?, properties map[]JSONSchemaProps, additionalProperties any?, patternProperties map[]JSONSchemaProps, dependencies map[]any, additionalItems any?, definitions map[]JSONSchemaProps, externalDocs ExternalDocumentation?, example any?, nullable bool, x-kubernetes-preserve-unknown-fields bool?, x-kubernetes-embedded-resource bool, x-kubernetes-int-or-string bool, x-kubernetes-list-map-keys []string, x-kubernetes-list-type string?, x-kubernetes-map-type string?, x-kubernetes-validations [rule]ValidationRule
SelectableField: jsonPath!+ string
ServiceReference: namespace!+ string, name!+ string, path string?, port int32?
ValidationRule: rule!+ string, message string, messageExpression string, reason string?, fieldPath string, optionalOldSelf bool?
WebhookClientConfig: 3:url string?, 1:service ServiceReference?, caBundle bytes
WebhookConversion: 2:clientConfig WebhookClientConfig?, conversionReviewVersions!+ []string
# apiregistration.v1 io.k8s.kube-aggregator.pkg.apis.apiregistration.v1 apiregistration.k8s.io/v1
APIService kind: metadata meta.v1.ObjectMeta, spec APIServiceSpec, status APIServiceStatus
APIServiceCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
APIServiceSpec: service ServiceReference?, group string, version string, insecureSkipTLSVerify bool, caBundle bytes, 7:groupPriorityMinimum!+ int32, versionPriority!+ int32
APIServiceStatus: conditions [type]APIServiceCondition
ServiceReference: namespace string, name string, port int32?
# apps.v1 io.k8s.api.apps.v1 apps/v1
ControllerRevision kind: metadata meta.v1.ObjectMeta, data any, revision!+ int64
DaemonSet kind: metadata meta.v1.ObjectMeta, spec DaemonSetSpec, status DaemonSetStatus
DaemonSetCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
DaemonSetSpec: selector!+ meta.v1.LabelSelector?, template!+ core.v1.PodTemplateSpec, updateStrategy DaemonSetUpdateStrategy, minReadySeconds int32, 6:revisionHistoryLimit int32?
DaemonSetStatus: currentNumberScheduled!+ int32, numberMisscheduled!+ int32, desiredNumberScheduled!+ int32, numberReady!+ int32, observedGeneration int64, updatedNumberScheduled int32, numberAvailable int32, numberUnavailable int32, collisionCount int32?, conditions [type]DaemonSetCondition
DaemonSetUpdateStrategy: type string, rollingUpdate RollingUpdateDaemonSet?
Deployment kind: metadata meta.v1.ObjectMeta, spec DeploymentSpec, status DeploymentStatus
DeploymentCondition: type!+ string, status!+ string, 6:lastUpdateTime Time, lastTransitionTime Time, 4:reason string, message string
DeploymentSpec: replicas int32?, selector!+ meta.v1.LabelSelector?, template!+ core.v1.PodTemplateSpec, strategy DeploymentStrategy~retainKeys/, minReadySeconds int32, revisionHistoryLimit int32?, paused bool, 9:progressDeadlineSeconds int32?
DeploymentStatus: observedGeneration int64, replicas int32, updatedReplicas int32, 7:readyReplicas int32, 4:availableReplicas int32, unavailableReplicas int32, 9:terminatingReplicas int32?, 6:conditions [type]DeploymentCondition, 8:collisionCount int32?
DeploymentStrategy: type string, rollingUpdate RollingUpdateDeployment?
ReplicaSet kind: metadata meta.v1.ObjectMeta, spec ReplicaSetSpec, status ReplicaSetStatus
ReplicaSetCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
ReplicaSetSpec: replicas int32?, 4:minReadySeconds int32, 2:selector!+ meta.v1.LabelSelector?, template core.v1.PodTemplateSpec
ReplicaSetStatus: replicas!+ int32, fullyLabeledReplicas int32, 4:readyReplicas int32, availableReplicas int32, 7:terminatingReplicas int32?, 3:observedGeneration int64, 6:conditions [type]ReplicaSetCondition
RollingUpdateDaemonSet: maxUnavailable IntOrString?, maxSurge IntOrString?
RollingUpdateDeployment: maxUnavailable IntOrString?, maxSurge IntOrString?
RollingUpdateStatefulSetStrategy: partition int32?, maxUnavailable IntOrString?
StatefulSet kind: metadata meta.v1.ObjectMeta, spec StatefulSetSpec, status StatefulSetStatus
StatefulSetCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
StatefulSetOrdinals: start+ int32
StatefulSetPersistentVolumeClaimRetentionPolicy: whenDeleted string, whenScaled string
StatefulSetSpec: replicas int32?, selector!+ meta.v1.LabelSelector?, template!+ core.v1.PodTemplateSpec, volumeClaimTemplates []core.v1.PersistentVolumeClaim, serviceName+ string, podManagementPolicy string, updateStrategy StatefulSetUpdateStrategy, revisionHistoryLimit int32?, minReadySeconds int32, persistentVolumeClaimRetentionPolicy StatefulSetPersistentVolumeClaimRetentionPolicy?, ordinals StatefulSetOrdinals?
StatefulSetStatus: observedGeneration int64, replicas!+ int32, readyReplicas int32, currentReplicas int32, updatedReplicas int32, currentRevision string, updateRevision string, 9:collisionCount int32?, conditions [type]StatefulSetCondition, availableReplicas+ int32
StatefulSetUpdateStrategy: type string, rollingUpdate RollingUpdateStatefulSetStrategy?
# authentication.v1 io.k8s.api.authentication.v1 authentication.k8s.io/v1
BoundObjectReference: kind string, apiVersion string, name string, uid string
SelfSubjectReview kind: metadata meta.v1.ObjectMeta, status SelfSubjectReviewStatus
SelfSubjectReviewStatus: userInfo UserInfo
TokenRequest kind: metadata meta.v1.ObjectMeta, spec+ TokenRequestSpec, status TokenRequestStatus
TokenRequestSpec: audiences+ []string, 4:expirationSeconds+ int64?, 3:boundObjectRef+ BoundObjectReference?
TokenRequestStatus: token+ string, expirationTimestamp+ Time
TokenReview kind: metadata meta.v1.ObjectMeta, spec!+ TokenReviewSpec, status TokenReviewStatus
TokenReviewSpec: token! string, audiences []string
TokenReviewStatus: authenticated bool, user UserInfo, 4:audiences []string, 3:error string
UserInfo: username string, uid string, groups []string, extra map[][]string
# authorization.v1 io.k8s.api.authorization.v1 authorization.k8s.io/v1
FieldSelectorAttributes: rawSelector string, requirements []meta.v1.FieldSelectorRequirement
LabelSelectorAttributes: rawSelector string, requirements []meta.v1.LabelSelectorRequirement
LocalSubjectAccessReview kind: metadata meta.v1.ObjectMeta, spec!+ SubjectAccessReviewSpec, status SubjectAccessReviewStatus
NonResourceAttributes: path string, verb string
NonResourceRule: verbs!+ []string, nonResourceURLs []string
ResourceAttributes: namespace string, verb string, group string, version string, resource string, subresource string, name string, fieldSelector FieldSelectorAttributes?, labelSelector LabelSelectorAttributes?
ResourceRule: verbs!+ []string, apiGroups []string, resources []string, resourceNames []string
SelfSubjectAccessReview kind: metadata meta.v1.ObjectMeta, spec!+ SelfSubjectAccessReviewSpec, status SubjectAccessReviewStatus
SelfSubjectAccessReviewSpec: resourceAttributes ResourceAttributes?, nonResourceAttributes NonResourceAttributes?
SelfSubjectRulesReview kind: metadata meta.v1.ObjectMeta, spec!+ SelfSubjectRulesReviewSpec, status SubjectRulesReviewStatus
SelfSubjectRulesReviewSpec: namespace string
SubjectAccessReview kind: metadata meta.v1.ObjectMeta, spec!+ SubjectAccessReviewSpec, status SubjectAccessReviewStatus
SubjectAccessReviewSpec: resourceAttributes ResourceAttributes?, nonResourceAttributes NonResourceAttributes?, user string, groups []string, extra map[][]string, uid string
SubjectAccessReviewStatus: allowed!+ bool, 4:denied bool, 2:reason string, evaluationError string
SubjectRulesReviewStatus: resourceRules!+ []ResourceRule, nonResourceRules!+ []NonResourceRule, incomplete!+ bool, evaluationError string
# autoscaling.v1 io.k8s.api.autoscaling.v1 autoscaling/v1
CrossVersionObjectReference atomic: kind!+ string, name!+ string, apiVersion string
HorizontalPodAutoscaler kind: metadata meta.v1.ObjectMeta, spec! HorizontalPodAutoscalerSpec, status HorizontalPodAutoscalerStatus
HorizontalPodAutoscalerSpec: scaleTargetRef!+ CrossVersionObjectReference, minReplicas int32?, maxReplicas!+ int32, targetCPUUtilizationPercentage int32?
HorizontalPodAutoscalerStatus: observedGeneration int64?, lastScaleTime Time?, currentReplicas!+ int32, desiredReplicas!+ int32, currentCPUUtilizationPercentage int32?
Scale kind: metadata meta.v1.ObjectMeta, spec ScaleSpec, status ScaleStatus
ScaleSpec: replicas int32
ScaleStatus: replicas!+ int32, selector string
# autoscaling.v2 io.k8s.api.autoscaling.v2 autoscaling/v2
ContainerResourceMetricSource: name!+ string, target!+ MetricTarget, container!+ string
ContainerResourceMetricStatus: name!+ string, current!+ MetricValueStatus, container!+ string
CrossVersionObjectReference: kind!+ string, name!+ string, apiVersion string
ExternalMetricSource: metric!+ MetricIdentifier, target!+ MetricTarget
ExternalMetricStatus: metric!+ MetricIdentifier, current!+ MetricValueStatus
HPAScalingPolicy: type!+ string, value!+ int32, periodSeconds!+ int32
HPAScalingRules: 3:stabilizationWindowSeconds int32?, 1:selectPolicy string?, policies []HPAScalingPolicy, 4:tolerance Quantity?
HorizontalPodAutoscaler kind: metadata meta.v1.ObjectMeta, spec! HorizontalPodAutoscalerSpec, status HorizontalPodAutoscalerStatus
HorizontalPodAutoscalerBehavior: scaleUp HPAScalingRules?, scaleDown HPAScalingRules?
HorizontalPodAutoscalerCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
HorizontalPodAutoscalerSpec: scaleTargetRef!+ CrossVersionObjectReference, minReplicas int32?, maxReplicas!+ int32, metrics []MetricSpec, behavior HorizontalPodAutoscalerBehavior?
HorizontalPodAutoscalerStatus: observedGeneration int64?, lastScaleTime Time?, currentReplicas int32, desiredReplicas!+ int32, currentMetrics+ []MetricStatus, conditions [type]HorizontalPodAutoscalerCondition
MetricIdentifier: name!+ string, selector meta.v1.LabelSelector?
MetricSpec: type!+ string, object ObjectMetricSource?, pods PodsMetricSource?, resource ResourceMetricSource?, 7:containerResource ContainerResourceMetricSource?, 5:external ExternalMetricSource?
MetricStatus: type!+ string, object ObjectMetricStatus?, pods PodsMetricStatus?, resource ResourceMetricStatus?, 7:containerResource ContainerResourceMetricStatus?, 5:external ExternalMetricStatus?
MetricTarget: type!+ string, value Quantity?, averageValue Quantity?, averageUtilization int32?
MetricValueStatus: value Quantity?, averageValue Quantity?, averageUtilization int32?
ObjectMetricSource: describedObject!+ CrossVersionObjectReference, target!+ MetricTarget, metric!+ MetricIdentifier
ObjectMetricStatus: metric!+ MetricIdentifier, current!+ MetricValueStatus, describedObject!+ CrossVersionObjectReference
PodsMetricSource: metric!+ MetricIdentifier, target!+ MetricTarget
PodsMetricStatus: metric!+ MetricIdentifier, current!+ MetricValueStatus
ResourceMetricSource: name!+ string, target!+ MetricTarget
ResourceMetricStatus: name!+ string, current!+ MetricValueStatus
# batch.v1 io.k8s.api.batch.v1 batch/v1
CronJob kind: metadata meta.v1.ObjectMeta, spec! CronJobSpec, status CronJobStatus
CronJobSpec: schedule!+ string, 8:timeZone string?, 2:startingDeadlineSeconds int64?, concurrencyPolicy string, suspend bool?, jobTemplate!+ JobTemplateSpec, successfulJobsHistoryLimit int32?, failedJobsHistoryLimit int32?
CronJobStatus: active []core.v1.ObjectReference, 4:lastScheduleTime Time?, lastSuccessfulTime Time?
Job kind: metadata meta.v1.ObjectMeta, spec JobSpec, status JobStatus
JobCondition: type!+ string, status!+ string, lastProbeTime Time, lastTransitionTime Time, reason string, message string
JobSpec: parallelism int32?, completions int32?, activeDeadlineSeconds int64?, 11:podFailurePolicy PodFailurePolicy?, 16:successPolicy SuccessPolicy?, 7:backoffLimit int32?, 12:backoffLimitPerIndex int32?, maxFailedIndexes int32?, 4:selector meta.v1.LabelSelector?, manualSelector bool?, template!+ core.v1.PodTemplateSpec, 8:ttlSecondsAfterFinished int32?, completionMode string?, suspend bool?, 14:podReplacementPolicy string?, managedBy string?
JobStatus: conditions []JobCondition~merge/type, startTime Time?, completionTime Time?, active int32, succeeded int32, failed int32, 11:terminating int32?, 7:completedIndexes string, 10:failedIndexes string?, 8:uncountedTerminatedPods UncountedTerminatedPods?, ready int32?
JobTemplateSpec: metadata meta.v1.ObjectMeta, spec JobSpec
PodFailurePolicy: rules!+ []PodFailurePolicyRule
PodFailurePolicyOnExitCodesRequirement: containerName string?, operator!+ string, values!+ [=]int32~
PodFailurePolicyOnPodConditionsPattern: type!+ string, status+ string
PodFailurePolicyRule: action!+ string, onExitCodes PodFailurePolicyOnExitCodesRequirement?, onPodConditions []PodFailurePolicyOnPodConditionsPattern
SuccessPolicy: rules!+ []SuccessPolicyRule
SuccessPolicyRule: succeededIndexes string?, succeededCount int32?
UncountedTerminatedPods: succeeded [=]string~, failed [=]string~
# certificates.v1 io.k8s.api.certificates.v1 certificates.k8s.io/v1
CertificateSigningRequest kind: metadata meta.v1.ObjectMeta, spec!+ CertificateSigningRequestSpec, status CertificateSigningRequestStatus
CertificateSigningRequestCondition: type!+ string, 6:status!+ string, 2:reason string, message string, lastUpdateTime Time, lastTransitionTime Time
CertificateSigningRequestSpec: request!+ bytes, 7:signerName!+ string, expirationSeconds int32?, 5:usages []string, 2:username string, uid string, groups []string, 6:extra map[][]string
CertificateSigningRequestStatus: conditions [type]CertificateSigningRequestCondition~, certificate bytes
# coordination.v1 io.k8s.api.coordination.v1 coordination.k8s.io/v1
Lease kind: metadata meta.v1.ObjectMeta, spec LeaseSpec
LeaseSpec: holderIdentity string?, leaseDurationSeconds int32?, acquireTime MicroTime?, renewTime MicroTime?, leaseTransitions int32?, strategy string?, preferredHolder string?
# discovery.v1 io.k8s.api.discovery.v1 discovery.k8s.io/v1
Endpoint: addresses!+ [=]string~, conditions EndpointConditions, hostname string?, targetRef core.v1.ObjectReference?, deprecatedTopology map[]string, nodeName string?, zone string?, hints EndpointHints?
EndpointConditions: ready bool?, serving bool?, terminating bool?
EndpointHints: forZones []ForZone, forNodes []ForNode
EndpointPort atomic: name string?, protocol string?, port int32?, appProtocol string?
EndpointSlice kind: metadata meta.v1.ObjectMeta, 4:addressType!+ string, 2:endpoints+ []Endpoint, ports+ []EndpointPort
ForNode: name!+ string
ForZone: name!+ string
# events.v1 io.k8s.api.events.v1 events.k8s.io/v1
Event kind: metadata+ meta.v1.ObjectMeta, eventTime!+ MicroTime, series EventSeries?, reportingController string, reportingInstance string, action string, reason string, regarding core.v1.ObjectReference, related core.v1.ObjectReference?, note string, type string, deprecatedSource core.v1.EventSource, deprecatedFirstTimestamp Time, deprecatedLastTimestamp Time, deprecatedCount int32
EventSeries: count!+ int32, lastObservedTime!+ MicroTime
# flowcontrol.v1 io.k8s.api.flowcontrol.v1 flowcontrol.apiserver.k8s.io/v1
ExemptPriorityLevelConfiguration: nominalConcurrencyShares int32?, lendablePercent int32?
FlowDistinguisherMethod: type!+ string
FlowSchema kind: metadata meta.v1.ObjectMeta, spec FlowSchemaSpec, status FlowSchemaStatus
FlowSchemaCondition: type string, status string, lastTransitionTime Time, reason string, message string
FlowSchemaSpec: priorityLevelConfiguration!+ PriorityLevelConfigurationReference, matchingPrecedence+ int32, distinguisherMethod FlowDistinguisherMethod?, rules []PolicyRulesWithSubjects
FlowSchemaStatus: conditions [type]FlowSchemaCondition
GroupSubject: name!+ string
LimitResponse: type!+ string, queuing QueuingConfiguration?
LimitedPriorityLevelConfiguration: nominalConcurrencyShares+ int32?, limitResponse LimitResponse, lendablePercent int32?, borrowingLimitPercent int32?
NonResourcePolicyRule: verbs!+ [=]string~, 6:nonResourceURLs!+ [=]string~
PolicyRulesWithSubjects: subjects!+ []Subject, resourceRules []ResourcePolicyRule, nonResourceRules []NonResourcePolicyRule
PriorityLevelConfiguration kind: metadata meta.v1.ObjectMeta, spec PriorityLevelConfigurationSpec, status PriorityLevelConfigurationStatus
PriorityLevelConfigurationCondition: type string, status string, lastTransitionTime Time, reason string, message string
PriorityLevelConfigurationReference: name!+ string
PriorityLevelConfigurationSpec: type!+ string, limited LimitedPriorityLevelConfiguration?, exempt ExemptPriorityLevelConfiguration?
PriorityLevelConfigurationStatus: conditions [type]PriorityLevelConfigurationCondition
QueuingConfiguration: queues+ int32, handSize+ int32, queueLengthLimit+ int32
ResourcePolicyRule: verbs!+ [=]string~, apiGroups!+ [=]string~, resources!+ [=]string~, clusterScope bool, namespaces+ [=]string~
ServiceAccountSubject: namespace!+ string, name!+ string
Subject: kind!+ string, user UserSubject?, group GroupSubject?, serviceAccount ServiceAccountSubject?
UserSubject: name!+ string
# metrics.v1beta1 io.k8s.metrics.pkg.apis.metrics.v1beta1 metrics.k8s.io/v1beta1
ContainerMetrics: name+ string, usage+ map[]Quantity
NodeMetrics kind: metadata meta.v1.ObjectMeta, timestamp+ Time, window+ Duration, usage+ map[]Quantity
PodMetrics kind: metadata meta.v1.ObjectMeta, timestamp+ Time, window+ Duration, containers+ []ContainerMetrics
# networking.v1 io.k8s.api.networking.v1 networking.k8s.io/v1
HTTPIngressPath: path string, 3:pathType!+ string?, 2:backend!+ IngressBackend
HTTPIngressRuleValue: paths!+ []HTTPIngressPath
IPAddress kind: metadata meta.v1.ObjectMeta, spec! IPAddressSpec
IPAddressSpec: parentRef! ParentReference?
IPBlock: cidr!+ string, except []string
Ingress kind: metadata meta.v1.ObjectMeta, spec IngressSpec, status IngressStatus
IngressBackend: 4:service IngressServiceBackend?, 3:resource core.v1.TypedLocalObjectReference?
IngressClass kind: metadata meta.v1.ObjectMeta, spec IngressClassSpec
IngressClassParametersReference: apiGroup string?, kind!+ string, name!+ string, scope+ string?, namespace string?
IngressClassSpec: controller string, parameters IngressClassParametersReference?
IngressLoadBalancerIngress: ip string, hostname string, 4:ports []IngressPortStatus
IngressLoadBalancerStatus: ingress []IngressLoadBalancerIngress
IngressPortStatus: port!+ int32, protocol!+ string, error string?
IngressRule: host string, ...IngressRuleValue
IngressRuleValue: http HTTPIngressRuleValue?
IngressServiceBackend: name!+ string, port ServiceBackendPort
IngressSpec: 4:ingressClassName string?, 1:defaultBackend IngressBackend?, tls []IngressTLS, rules []IngressRule
IngressStatus: loadBalancer IngressLoadBalancerStatus
IngressTLS: hosts []string, secretName string
NetworkPolicy kind: metadata meta.v1.ObjectMeta, spec NetworkPolicySpec
NetworkPolicyEgressRule: ports []NetworkPolicyPort, to []NetworkPolicyPeer
NetworkPolicyIngressRule: ports []NetworkPolicyPort, from []NetworkPolicyPeer
NetworkPolicyPeer: podSelector meta.v1.LabelSelector?, namespaceSelector meta.v1.LabelSelector?, ipBlock IPBlock?
NetworkPolicyPort: protocol string?, port IntOrString?, endPort int32?
NetworkPolicySpec: podSelector+ meta.v1.LabelSelector, ingress []NetworkPolicyIngressRule, egress []NetworkPolicyEgressRule, policyTypes []string
ParentReference: group string, resource! string, namespace string, name! string
ServiceBackendPort atomic: name string, number int32
ServiceCIDR kind: metadata meta.v1.ObjectMeta, spec ServiceCIDRSpec, status ServiceCIDRStatus
ServiceCIDRSpec: cidrs []string
ServiceCIDRStatus: conditions [type]meta.v1.Condition
# node.v1 io.k8s.api.node.v1 node.k8s.io/v1
Overhead: podFixed map[]Quantity
RuntimeClass kind: metadata meta.v1.ObjectMeta, handler!+ string, overhead Overhead?, scheduling Scheduling?
Scheduling: nodeSelector map[=]string, tolerations []core.v1.Toleration
# policy.v1 io.k8s.api.policy.v1 policy/v1
Eviction kind: metadata meta.v1.ObjectMeta, deleteOptions meta.v1.DeleteOptions?
PodDisruptionBudget kind: metadata meta.v1.ObjectMeta, spec PodDisruptionBudgetSpec, status PodDisruptionBudgetStatus
PodDisruptionBudgetSpec: minAvailable IntOrString?, selector meta.v1.LabelSelector?~replace/, maxUnavailable IntOrString?, unhealthyPodEvictionPolicy string?
PodDisruptionBudgetStatus: observedGeneration int64, disruptedPods map[]Time, disruptionsAllowed+ int32, currentHealthy+ int32, desiredHealthy+ int32, expectedPods+ int32, conditions [type]meta.v1.Condition
# rbac.v1 io.k8s.api.rbac.v1 rbac.authorization.k8s.io/v1
AggregationRule: clusterRoleSelectors []meta.v1.LabelSelector
ClusterRole kind: metadata meta.v1.ObjectMeta, rules+ []PolicyRule, aggregationRule AggregationRule?
ClusterRoleBinding kind: metadata meta.v1.ObjectMeta, subjects []Subject, roleRef!+ RoleRef
PolicyRule: verbs!+ []string, apiGroups []string, resources []string, resourceNames []string, nonResourceURLs []string
Role kind: metadata meta.v1.ObjectMeta, rules+ []PolicyRule
RoleBinding kind: metadata meta.v1.ObjectMeta, subjects []Subject, roleRef!+ RoleRef
RoleRef atomic: apiGroup+ string, kind!+ string, name!+ string
Subject atomic: kind!+ string, apiGroup string, name!+ string, namespace string
# resource.v1 io.k8s.api.resource.v1 resource.k8s.io/v1
AllocatedDeviceStatus: driver!+ string, pool!+ string, device!+ string, 7:shareID string?, 4:conditions+ [type]meta.v1.Condition~, data any?, networkData NetworkDeviceData?
AllocationResult: devices DeviceAllocationResult, 3:nodeSelector core.v1.NodeSelector?, 5:allocationTimestamp Time?
CELDeviceSelector: expression!+ string
CapacityRequestPolicy: default+ Quantity?, 3:validValues []Quantity, validRange CapacityRequestPolicyRange?
CapacityRequestPolicyRange: min! Quantity?, max Quantity?, step Quantity?
CapacityRequirements: requests map[]Quantity
Counter: value!+ Quantity
CounterSet: name!+ string, counters! map[]Counter
Device: name!+ string, attributes map[]DeviceAttribute, capacity map[]DeviceCapacity, consumesCounters []DeviceCounterConsumption, nodeName string?, nodeSelector core.v1.NodeSelector?, allNodes bool?, taints []DeviceTaint, bindsToNode bool?, bindingConditions []string, bindingFailureConditions []string, allowMultipleAllocations bool?, nodeAllocatableResourceMappings map[]NodeAllocatableResourceMapping
DeviceAllocationConfiguration: source!+ string, requests []string, ...DeviceConfiguration
DeviceAllocationResult: results []DeviceRequestAllocationResult, config []DeviceAllocationConfiguration
DeviceAttribute: 2:int int64?, bool bool?, string string?, version string?, ints []int64, bools []bool, strings []string, versions []string
DeviceCapacity: value!+ Quantity, requestPolicy CapacityRequestPolicy?
DeviceClaim: requests+ []DeviceRequest, constraints []DeviceConstraint, config []DeviceClaimConfiguration
DeviceClaimConfiguration: requests []string, ...DeviceConfiguration
DeviceClass kind: metadata meta.v1.ObjectMeta, spec!+ DeviceClassSpec
DeviceClassConfiguration: ...DeviceConfiguration
DeviceClassSpec: selectors []DeviceSelector, config []DeviceClassConfiguration, 4:extendedResourceName string?
DeviceConfiguration: opaque OpaqueDeviceConfiguration?
DeviceConstraint: requests []string, matchAttribute string?, distinctAttribute string?
DeviceCounterConsumption: counterSet!+ string, counters! map[]Counter
DeviceRequest: name!+ string, exactly ExactDeviceRequest?, firstAvailable []DeviceSubRequest
DeviceRequestAllocationResult: request!+ string, driver!+ string, pool!+ string, device!+ string, adminAccess bool?, tolerations []DeviceToleration, bindingConditions []string, bindingFailureConditions []string, shareID string?, consumedCapacity map[]Quantity
DeviceSelector: cel CELDeviceSelector?
DeviceSubRequest: name!+ string, deviceClassName!+ string, selectors []DeviceSelector, allocationMode string, count int64, tolerations []DeviceToleration, capacity CapacityRequirements?
DeviceTaint: key!+ string, value string, effect!+ string, timeAdded Time?
DeviceToleration: key string, operator string=Equal, value string, effect string, tolerationSeconds int64?
ExactDeviceRequest: deviceClassName!+ string, selectors []DeviceSelector, allocationMode string, count int64, adminAccess bool?, tolerations []DeviceToleration, capacity CapacityRequirements?
NetworkDeviceData: interfaceName string, ips []string, hardwareAddress string
NodeAllocatableResourceMapping: capacityKey string?, allocationMultiplier Quantity?
OpaqueDeviceConfiguration: driver!+ string, parameters!+ any
ResourceClaim kind: metadata meta.v1.ObjectMeta, spec!+ ResourceClaimSpec, status ResourceClaimStatus
ResourceClaimConsumerReference: apiGroup string, 3:resource!+ string, name!+ string, uid!+ string
ResourceClaimSpec: devices+ DeviceClaim
ResourceClaimStatus: allocation AllocationResult?, reservedFor [uid]ResourceClaimConsumerReference, 4:devices [driver+device+pool+shareID]AllocatedDeviceStatus~
ResourceClaimTemplate kind: metadata meta.v1.ObjectMeta, spec!+ ResourceClaimTemplateSpec
ResourceClaimTemplateSpec: metadata meta.v1.ObjectMeta, spec!+ ResourceClaimSpec
ResourcePool: name!+ string, generation!+ int64, resourceSliceCount!+ int64
ResourceSlice kind: metadata meta.v1.ObjectMeta, spec!+ ResourceSliceSpec
ResourceSliceSpec: driver!+ string, pool!+ ResourcePool, nodeName string?, nodeSelector core.v1.NodeSelector?, allNodes bool?, devices []Device, perDeviceNodeSelection bool?, sharedCounters []CounterSet
# scheduling.v1 io.k8s.api.scheduling.v1 scheduling.k8s.io/v1
PriorityClass kind: metadata meta.v1.ObjectMeta, value+ int32, globalDefault bool, description string, preemptionPolicy string?
# storage.v1 io.k8s.api.storage.v1 storage.k8s.io/v1
CSIDriver kind: metadata meta.v1.ObjectMeta, spec!+ CSIDriverSpec
CSIDriverSpec: attachRequired bool?, podInfoOnMount bool?, volumeLifecycleModes [=]string~, storageCapacity bool?, fsGroupPolicy string?, tokenRequests []TokenRequest, requiresRepublish bool?, seLinuxMount bool?, nodeAllocatableUpdatePeriodSeconds int64?, serviceAccountTokenInSecrets bool?, preventPodSchedulingIfMissing bool?
CSINode kind: metadata meta.v1.ObjectMeta, spec!+ CSINodeSpec
CSINodeDriver: name!+ string, nodeID!+ string, topologyKeys+ []string, allocatable VolumeNodeResources?
CSINodeSpec: drivers!+ [name]CSINodeDriver
CSIStorageCapacity kind: metadata meta.v1.ObjectMeta, nodeTopology meta.v1.LabelSelector?, storageClassName!+ string, capacity Quantity?, maximumVolumeSize Quantity?
StorageClass kind: metadata meta.v1.ObjectMeta, provisioner!+ string, parameters map[]string, reclaimPolicy string?, mountOptions []string, allowVolumeExpansion bool?, volumeBindingMode string?, allowedTopologies []core.v1.TopologySelectorTerm
TokenRequest: audience!+ string, expirationSeconds int64?
VolumeAttachment kind: metadata meta.v1.ObjectMeta, spec!+ VolumeAttachmentSpec, status VolumeAttachmentStatus
VolumeAttachmentSource: persistentVolumeName string?, inlineVolumeSpec core.v1.PersistentVolumeSpec?
VolumeAttachmentSpec: attacher!+ string, source!+ VolumeAttachmentSource, nodeName!+ string
VolumeAttachmentStatus: attached!+ bool, attachmentMetadata map[]string, attachError VolumeError?, detachError VolumeError?
VolumeAttributesClass kind: metadata meta.v1.ObjectMeta, driverName!+ string, parameters map[]string
VolumeError: time Time, message string, errorCode int32?
VolumeNodeResources: count int32?
`;
