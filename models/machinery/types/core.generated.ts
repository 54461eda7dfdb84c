// Written by upstream/types from Kubernetes 1.36.3. Do not edit; see its README.
export const CORE = `
# core.v1 io.k8s.api.core.v1 v1
AWSElasticBlockStoreVolumeSource: volumeID!+ string, fsType string, partition int32, readOnly bool
Affinity: nodeAffinity NodeAffinity?, podAffinity PodAffinity?, podAntiAffinity PodAntiAffinity?
AppArmorProfile: type!+ string, localhostProfile string?
AttachedVolume: name!+ string, devicePath!+ string
AzureDiskVolumeSource: diskName!+ string, diskURI!+ string, cachingMode string?=ReadWrite, fsType string?=ext4, readOnly bool?, kind string?=Shared
AzureFilePersistentVolumeSource: secretName!+ string, shareName!+ string, readOnly bool, secretNamespace+ string?
AzureFileVolumeSource: secretName!+ string, shareName!+ string, readOnly bool
Binding kind: metadata meta.v1.ObjectMeta, target!+ ObjectReference
CSIPersistentVolumeSource: driver!+ string, volumeHandle!+ string, readOnly bool, fsType string, volumeAttributes map[]string, controllerPublishSecretRef SecretReference?, nodeStageSecretRef SecretReference?, nodePublishSecretRef SecretReference?, controllerExpandSecretRef SecretReference?, nodeExpandSecretRef SecretReference?
CSIVolumeSource: driver!+ string, readOnly bool?, fsType string?, volumeAttributes map[]string, nodePublishSecretRef LocalObjectReference?
Capabilities: add []string, drop []string
CephFSPersistentVolumeSource: monitors!+ []string, path string, user string, secretFile string, secretRef SecretReference?, readOnly bool
CephFSVolumeSource: monitors!+ []string, path string, user string, secretFile string, secretRef LocalObjectReference?, readOnly bool
CinderPersistentVolumeSource: volumeID!+ string, fsType string, readOnly bool, secretRef SecretReference?
CinderVolumeSource: volumeID!+ string, fsType string, readOnly bool, secretRef LocalObjectReference?
ClientIPConfig: timeoutSeconds int32?
ClusterTrustBundleProjection: name string?, signerName string?, labelSelector meta.v1.LabelSelector?, 5:optional bool?, 4:path!+ string
ComponentCondition: type!+ string, status!+ string, message string, error string
ComponentStatus kind: metadata meta.v1.ObjectMeta, conditions [type]ComponentCondition
ConfigMap kind: metadata meta.v1.ObjectMeta, 4:immutable bool?, 2:data map[]string, binaryData map[]bytes
ConfigMapEnvSource: ...LocalObjectReference, optional bool?
ConfigMapKeySelector atomic: ...LocalObjectReference, key!+ string, optional bool?
ConfigMapNodeConfigSource: namespace!+ string, name!+ string, uid string, resourceVersion string, kubeletConfigKey!+ string
ConfigMapProjection: ...LocalObjectReference, items []KeyToPath, 4:optional bool?
ConfigMapVolumeSource: ...LocalObjectReference, items []KeyToPath, defaultMode int32?, optional bool?
Container: name!+ string, image string, command []string, args []string, workingDir string, ports [containerPort+protocol]ContainerPort, 19:envFrom []EnvFromSource, 7:env [name]EnvVar, resources ResourceRequirements, 23:resizePolicy []ContainerResizePolicy, restartPolicy string?, restartPolicyRules []ContainerRestartRule, 9:volumeMounts [mountPath]VolumeMount, 21:volumeDevices [devicePath]VolumeDevice, 10:livenessProbe Probe?, readinessProbe Probe?, 22:startupProbe Probe?, 12:lifecycle Lifecycle?, terminationMessagePath string, 20:terminationMessagePolicy string, 14:imagePullPolicy string, securityContext SecurityContext?, stdin bool, stdinOnce bool, tty bool
ContainerExtendedResourceRequest: containerName!+ string, resourceName!+ string, requestName!+ string
ContainerImage: names+ []string, sizeBytes int64
ContainerPort: name string, hostPort int32, containerPort!+ int32, protocol string=TCP, hostIP string
ContainerResizePolicy: resourceName!+ string, restartPolicy!+ string
ContainerRestartRule: action! string, exitCodes ContainerRestartRuleOnExitCodes?
ContainerRestartRuleOnExitCodes: operator! string, values [=]int32~
ContainerState: waiting ContainerStateWaiting?, running ContainerStateRunning?, terminated ContainerStateTerminated?
ContainerStateRunning: startedAt Time
ContainerStateTerminated: exitCode!+ int32, signal int32, reason string, message string, startedAt Time, finishedAt Time, containerID string
ContainerStateWaiting: reason string, message string
ContainerStatus: name!+ string, state ContainerState, lastState ContainerState, ready!+ bool, restartCount!+ int32, image!+ string, imageID!+ string, containerID string, started bool?, allocatedResources map[]Quantity, resources ResourceRequirements?, volumeMounts [mountPath]VolumeMountStatus, user ContainerUser?, allocatedResourcesStatus [name]ResourceStatus, stopSignal string?
ContainerUser: linux LinuxContainerUser?
DaemonEndpoint: Port!+ int32
DownwardAPIProjection: items []DownwardAPIVolumeFile
DownwardAPIVolumeFile: path!+ string, fieldRef ObjectFieldSelector?, resourceFieldRef ResourceFieldSelector?, mode int32?
DownwardAPIVolumeSource: items []DownwardAPIVolumeFile, defaultMode int32?
EmptyDirVolumeSource: medium string, sizeLimit Quantity?
EndpointAddress atomic: ip!+ string, 3:hostname string, nodeName string?, 2:targetRef ObjectReference?
EndpointPort atomic: name string, port!+ int32, protocol string, appProtocol string?
EndpointSubset: addresses []EndpointAddress, notReadyAddresses []EndpointAddress, ports []EndpointPort
Endpoints kind: metadata meta.v1.ObjectMeta, subsets []EndpointSubset
EnvFromSource: prefix string, configMapRef ConfigMapEnvSource?, secretRef SecretEnvSource?
EnvVar: name!+ string, value string, valueFrom EnvVarSource?
EnvVarSource: fieldRef ObjectFieldSelector?, resourceFieldRef ResourceFieldSelector?, configMapKeyRef ConfigMapKeySelector?, secretKeyRef SecretKeySelector?, fileKeyRef FileKeySelector?
EphemeralContainer: ...EphemeralContainerCommon, targetContainerName string
EphemeralContainerCommon: name+ string, image string, command []string, args []string, workingDir string, ports []ContainerPort~merge/containerPort, 19:envFrom []EnvFromSource, 7:env []EnvVar~merge/name, resources ResourceRequirements, 23:resizePolicy []ContainerResizePolicy, restartPolicy string?, restartPolicyRules []ContainerRestartRule, 9:volumeMounts []VolumeMount~merge/mountPath, 21:volumeDevices []VolumeDevice~merge/devicePath, 10:livenessProbe Probe?, readinessProbe Probe?, 22:startupProbe Probe?, 12:lifecycle Lifecycle?, terminationMessagePath string, 20:terminationMessagePolicy string, 14:imagePullPolicy string, securityContext SecurityContext?, stdin bool, stdinOnce bool, tty bool
EphemeralVolumeSource: volumeClaimTemplate PersistentVolumeClaimTemplate?
Event kind: metadata!+ meta.v1.ObjectMeta, involvedObject!+ ObjectReference, reason string, message string, source EventSource, firstTimestamp Time, lastTimestamp Time, count int32, type string, eventTime MicroTime, series EventSeries?, action string, related ObjectReference?, reportingComponent+ string, reportingInstance+ string
EventSeries: count int32, lastObservedTime MicroTime
EventSource: component string, host string
ExecAction: command []string
FCVolumeSource: targetWWNs []string, lun int32?, fsType string, readOnly bool, wwids []string
FileKeySelector atomic: volumeName!+ string, path!+ string, key!+ string, optional bool?
FlexPersistentVolumeSource: driver!+ string, fsType string, secretRef SecretReference?, readOnly bool, options map[]string
FlexVolumeSource: driver!+ string, fsType string, secretRef LocalObjectReference?, readOnly bool, options map[]string
FlockerVolumeSource: datasetName string, datasetUUID string
GCEPersistentDiskVolumeSource: pdName!+ string, fsType string, partition int32, readOnly bool
GRPCAction: port!+ int32, service+ string?
GitRepoVolumeSource: repository!+ string, revision string, directory string
GlusterfsPersistentVolumeSource: endpoints!+ string, path!+ string, readOnly bool, endpointsNamespace string?
GlusterfsVolumeSource: endpoints!+ string, path!+ string, readOnly bool
HTTPGetAction: path string, port!+ IntOrString, host string, scheme string, httpHeaders []HTTPHeader
HTTPHeader: name!+ string, value!+ string
HostAlias: ip!+ string, hostnames []string
HostIP: ip!+ string
HostPathVolumeSource: path!+ string, type string?
ISCSIPersistentVolumeSource: targetPortal!+ string, iqn!+ string, lun!+ int32, iscsiInterface string=default, fsType string, readOnly bool, portals []string, chapAuthDiscovery bool, 11:chapAuthSession bool, 10:secretRef SecretReference?, 12:initiatorName string?
ISCSIVolumeSource: targetPortal!+ string, iqn!+ string, lun!+ int32, iscsiInterface string=default, fsType string, readOnly bool, portals []string, chapAuthDiscovery bool, 11:chapAuthSession bool, 10:secretRef LocalObjectReference?, 12:initiatorName string?
ImageVolumeSource: reference string, pullPolicy string
ImageVolumeStatus: imageRef! string
KeyToPath: key!+ string, path!+ string, mode int32?
Lifecycle: postStart LifecycleHandler?, preStop LifecycleHandler?, stopSignal string?
LifecycleHandler: exec ExecAction?, httpGet HTTPGetAction?, tcpSocket TCPSocketAction?, sleep SleepAction?
LimitRange kind: metadata meta.v1.ObjectMeta, spec LimitRangeSpec
LimitRangeItem: type!+ string, max map[]Quantity, min map[]Quantity, default map[]Quantity, defaultRequest map[]Quantity, maxLimitRequestRatio map[]Quantity
LimitRangeSpec: limits!+ []LimitRangeItem
LinuxContainerUser: uid!+ int64, gid!+ int64, supplementalGroups []int64
LoadBalancerIngress: ip string, hostname string, ipMode string?, ports []PortStatus
LoadBalancerStatus: ingress []LoadBalancerIngress
LocalObjectReference atomic: name string
LocalVolumeSource: path!+ string, fsType string?
ModifyVolumeStatus: targetVolumeAttributesClassName string, status!+ string
NFSVolumeSource: server!+ string, path!+ string, readOnly bool
Namespace kind: metadata meta.v1.ObjectMeta, spec NamespaceSpec, status NamespaceStatus
NamespaceCondition: type!+ string, status!+ string, 4:lastTransitionTime Time, reason string, message string
NamespaceSpec: finalizers []string
NamespaceStatus: phase string, conditions [type]NamespaceCondition
Node kind: metadata meta.v1.ObjectMeta, spec NodeSpec, status NodeStatus
NodeAddress: type!+ string, address!+ string
NodeAffinity: requiredDuringSchedulingIgnoredDuringExecution NodeSelector?, preferredDuringSchedulingIgnoredDuringExecution []PreferredSchedulingTerm
NodeAllocatableResourceClaimStatus: resourceClaimName!+ string, containers [=]string~, resources!+ map[]Quantity
NodeCondition: type!+ string, status!+ string, lastHeartbeatTime Time, lastTransitionTime Time, reason string, message string
NodeConfigSource: 2:configMap ConfigMapNodeConfigSource?
NodeConfigStatus: assigned NodeConfigSource?, active NodeConfigSource?, lastKnownGood NodeConfigSource?, error string
NodeDaemonEndpoints: kubeletEndpoint DaemonEndpoint
NodeFeatures: supplementalGroupsPolicy bool?
NodeRuntimeHandler: name+ string, features NodeRuntimeHandlerFeatures?
NodeRuntimeHandlerFeatures: recursiveReadOnlyMounts bool?, userNamespaces bool?
NodeSelector atomic: nodeSelectorTerms!+ []NodeSelectorTerm
NodeSelectorRequirement: key!+ string, operator!+ string, values []string
NodeSelectorTerm atomic: matchExpressions []NodeSelectorRequirement, matchFields []NodeSelectorRequirement
NodeSpec: podCIDR string, 7:podCIDRs [=]string, 3:providerID string, unschedulable bool, taints []Taint, configSource NodeConfigSource?, 2:externalID string
NodeStatus: capacity map[]Quantity, allocatable map[]Quantity, phase string, conditions [type]NodeCondition, addresses [type]NodeAddress, daemonEndpoints NodeDaemonEndpoints, nodeInfo NodeSystemInfo, images []ContainerImage, volumesInUse []string, volumesAttached []AttachedVolume, config NodeConfigStatus?, runtimeHandlers []NodeRuntimeHandler, features NodeFeatures?, declaredFeatures []string
NodeSwapStatus: capacity int64?
NodeSystemInfo: machineID!+ string, systemUUID!+ string, bootID!+ string, kernelVersion!+ string, osImage!+ string, containerRuntimeVersion!+ string, kubeletVersion!+ string, kubeProxyVersion!+ string, operatingSystem!+ string, architecture!+ string, swap NodeSwapStatus?
ObjectFieldSelector atomic: apiVersion string, fieldPath!+ string
ObjectReference atomic: kind string, namespace string, name string, uid string, apiVersion string, resourceVersion string, fieldPath string
PersistentVolume kind: metadata meta.v1.ObjectMeta, spec PersistentVolumeSpec, status PersistentVolumeStatus
PersistentVolumeClaim kind: metadata meta.v1.ObjectMeta, spec PersistentVolumeClaimSpec, status PersistentVolumeClaimStatus
PersistentVolumeClaimCondition: type!+ string, status!+ string, lastProbeTime Time, lastTransitionTime Time, reason string, message string
PersistentVolumeClaimSpec: accessModes []string, 4:selector meta.v1.LabelSelector?, 2:resources VolumeResourceRequirements, volumeName string, 5:storageClassName string?, volumeMode string?, dataSource TypedLocalObjectReference?, dataSourceRef TypedObjectReference?, volumeAttributesClassName string?
PersistentVolumeClaimStatus: phase string, accessModes []string, capacity map[]Quantity, conditions [type]PersistentVolumeClaimCondition, allocatedResources map[]Quantity, 7:allocatedResourceStatuses map[]string, currentVolumeAttributesClassName string?, modifyVolumeStatus ModifyVolumeStatus?
PersistentVolumeClaimTemplate: metadata meta.v1.ObjectMeta, spec!+ PersistentVolumeClaimSpec
PersistentVolumeClaimVolumeSource: claimName!+ string, readOnly bool
PersistentVolumeSource: gcePersistentDisk GCEPersistentDiskVolumeSource?, awsElasticBlockStore AWSElasticBlockStoreVolumeSource?, hostPath HostPathVolumeSource?, glusterfs GlusterfsPersistentVolumeSource?, nfs NFSVolumeSource?, rbd RBDPersistentVolumeSource?, iscsi ISCSIPersistentVolumeSource?, cinder CinderPersistentVolumeSource?, cephfs CephFSPersistentVolumeSource?, fc FCVolumeSource?, flocker FlockerVolumeSource?, flexVolume FlexPersistentVolumeSource?, azureFile AzureFilePersistentVolumeSource?, vsphereVolume VsphereVirtualDiskVolumeSource?, quobyte QuobyteVolumeSource?, azureDisk AzureDiskVolumeSource?, photonPersistentDisk PhotonPersistentDiskVolumeSource?, portworxVolume PortworxVolumeSource?, scaleIO ScaleIOPersistentVolumeSource?, local LocalVolumeSource?, storageos StorageOSPersistentVolumeSource?, csi CSIPersistentVolumeSource?
PersistentVolumeSpec: capacity map[]Quantity, ...PersistentVolumeSource, accessModes []string, claimRef ObjectReference?, persistentVolumeReclaimPolicy string, storageClassName string, mountOptions []string, volumeMode string?, nodeAffinity VolumeNodeAffinity?, volumeAttributesClassName string?
PersistentVolumeStatus: phase string, message string, reason string, lastPhaseTransitionTime Time?
PhotonPersistentDiskVolumeSource: pdID!+ string, fsType string
Pod kind: metadata meta.v1.ObjectMeta, spec PodSpec, status PodStatus
PodAffinity: requiredDuringSchedulingIgnoredDuringExecution []PodAffinityTerm, preferredDuringSchedulingIgnoredDuringExecution []WeightedPodAffinityTerm
PodAffinityTerm: labelSelector meta.v1.LabelSelector?, namespaces []string, topologyKey!+ string, namespaceSelector meta.v1.LabelSelector?, matchLabelKeys []string, mismatchLabelKeys []string
PodAntiAffinity: requiredDuringSchedulingIgnoredDuringExecution []PodAffinityTerm, preferredDuringSchedulingIgnoredDuringExecution []WeightedPodAffinityTerm
PodCertificateProjection: signerName! string, keyType! string, maxExpirationSeconds int32?, credentialBundlePath string, keyPath string, certificateChainPath string, userAnnotations map[]string
PodCondition: type!+ string, 7:observedGeneration int64, 2:status!+ string, lastProbeTime Time, lastTransitionTime Time, reason string, message string
PodDNSConfig: nameservers []string, searches []string, options []PodDNSConfigOption
PodDNSConfigOption: name string, value string?
PodExtendedResourceClaimStatus: requestMappings!+ []ContainerExtendedResourceRequest, resourceClaimName!+ string
PodIP: ip!+ string
PodOS: name!+ string
PodReadinessGate: conditionType!+ string
PodResourceClaim: name!+ string, 3:resourceClaimName string?, resourceClaimTemplateName string?
PodResourceClaimStatus: name!+ string, resourceClaimName string?
PodSchedulingGate: name!+ string
PodSchedulingGroup: podGroupName string?
PodSecurityContext: seLinuxOptions SELinuxOptions?, 8:windowsOptions WindowsSecurityContextOptions?, 2:runAsUser int64?, 6:runAsGroup int64?, 3:runAsNonRoot bool?, supplementalGroups []int64, 12:supplementalGroupsPolicy string?, 5:fsGroup int64?, 7:sysctls []Sysctl, 9:fsGroupChangePolicy string?, seccompProfile SeccompProfile?, appArmorProfile AppArmorProfile?, 13:seLinuxChangePolicy string?
PodSpec: volumes [name]Volume~merge,retainKeys/name, 20:initContainers [name]Container, 2:containers!+ [name]Container, 34:ephemeralContainers [name]EphemeralContainer, 3:restartPolicy string, terminationGracePeriodSeconds int64?, activeDeadlineSeconds int64?, dnsPolicy string, nodeSelector map[=]string, serviceAccountName string, serviceAccount string, 21:automountServiceAccountToken bool?, 10:nodeName string, hostNetwork bool, hostPID bool, hostIPC bool, 27:shareProcessNamespace bool?, 14:securityContext PodSecurityContext?, imagePullSecrets [name]LocalObjectReference, hostname string, subdomain string, affinity Affinity?, schedulerName string, 22:tolerations []Toleration, hostAliases [ip]HostAlias, priorityClassName string, priority int32?, dnsConfig PodDNSConfig?, 28:readinessGates []PodReadinessGate, runtimeClassName string?, enableServiceLinks bool?, preemptionPolicy string?, overhead map[]Quantity, topologySpreadConstraints [topologyKey+whenUnsatisfiable]TopologySpreadConstraint, 35:setHostnameAsFQDN bool?, os PodOS?, hostUsers bool?, schedulingGates [name]PodSchedulingGate, resourceClaims [name]PodResourceClaim~merge,retainKeys/name, resources ResourceRequirements?, hostnameOverride string?, 43:schedulingGroup PodSchedulingGroup?
PodStatus: 17:observedGeneration int64, 1:phase string, conditions [type]PodCondition, message string, reason string, 11:nominatedNodeName string, 5:hostIP string, 16:hostIPs []HostIP~merge/ip, 6:podIP string, 12:podIPs [ip]PodIP, 7:startTime Time?, 10:initContainerStatuses []ContainerStatus, 8:containerStatuses []ContainerStatus, qosClass string, 13:ephemeralContainerStatuses []ContainerStatus, resize string, resourceClaimStatuses [name]PodResourceClaimStatus~merge,retainKeys/name, 18:extendedResourceClaimStatus PodExtendedResourceClaimStatus?, allocatedResources map[]Quantity, resources ResourceRequirements?, nodeAllocatableResourceClaimStatuses []NodeAllocatableResourceClaimStatus
PodStatusResult kind: metadata meta.v1.ObjectMeta, status PodStatus
PodTemplate kind: metadata meta.v1.ObjectMeta, template PodTemplateSpec
PodTemplateSpec: metadata meta.v1.ObjectMeta, spec PodSpec
PortStatus: port!+ int32, protocol!+ string, error string?
PortworxVolumeSource: volumeID!+ string, fsType string, readOnly bool
PreferredSchedulingTerm: weight!+ int32, preference!+ NodeSelectorTerm
Probe: ...ProbeHandler, initialDelaySeconds int32, timeoutSeconds int32, periodSeconds int32, successThreshold int32, failureThreshold int32, terminationGracePeriodSeconds int64?
ProbeHandler: exec ExecAction?, httpGet HTTPGetAction?, tcpSocket TCPSocketAction?, grpc GRPCAction?
ProjectedVolumeSource: sources+ []VolumeProjection, defaultMode int32?
QuobyteVolumeSource: registry!+ string, volume!+ string, readOnly bool, user string, group string, tenant string
RBDPersistentVolumeSource: monitors!+ []string, image!+ string, fsType string, pool string=rbd, user string=admin, keyring string=/etc/ceph/keyring, secretRef SecretReference?, readOnly bool
RBDVolumeSource: monitors!+ []string, image!+ string, fsType string, pool string=rbd, user string=admin, keyring string=/etc/ceph/keyring, secretRef LocalObjectReference?, readOnly bool
RangeAllocation kind: metadata meta.v1.ObjectMeta, range+ string, data+ bytes
ReplicationController kind: metadata meta.v1.ObjectMeta, spec ReplicationControllerSpec, status ReplicationControllerStatus
ReplicationControllerCondition: type!+ string, status!+ string, lastTransitionTime Time, reason string, message string
ReplicationControllerSpec: replicas int32?=1, 4:minReadySeconds int32, 2:selector map[=]string, template PodTemplateSpec?
ReplicationControllerStatus: replicas!+ int32, fullyLabeledReplicas int32, 4:readyReplicas int32, availableReplicas int32, 3:observedGeneration int64, 6:conditions [type]ReplicationControllerCondition
ResourceClaim: name!+ string, request string
ResourceFieldSelector atomic: containerName string, resource!+ string, divisor Quantity
ResourceHealth: resourceID!+ string, health string, 6:message string?
ResourceQuota kind: metadata meta.v1.ObjectMeta, spec ResourceQuotaSpec, status ResourceQuotaStatus
ResourceQuotaSpec: hard map[]Quantity, scopes []string, scopeSelector ScopeSelector?
ResourceQuotaStatus: hard map[]Quantity, used map[]Quantity
ResourceRequirements: limits map[]Quantity, requests map[]Quantity, claims [name]ResourceClaim~
ResourceStatus: name!+ string, resources [resourceID]ResourceHealth~
SELinuxOptions: user string, role string, type string, level string
ScaleIOPersistentVolumeSource: gateway!+ string, system!+ string, secretRef!+ SecretReference?, sslEnabled bool, protectionDomain string, storagePool string, storageMode string=ThinProvisioned, volumeName string, fsType string=xfs, readOnly bool
ScaleIOVolumeSource: gateway!+ string, system!+ string, secretRef!+ LocalObjectReference?, sslEnabled bool, protectionDomain string, storagePool string, storageMode string=ThinProvisioned, volumeName string, fsType string=xfs, readOnly bool
ScopeSelector atomic: matchExpressions []ScopedResourceSelectorRequirement
ScopedResourceSelectorRequirement: scopeName!+ string, operator!+ string, values []string
SeccompProfile: type!+ string, localhostProfile string?
Secret kind: metadata meta.v1.ObjectMeta, 5:immutable bool?, 2:data map[]bytes, 4:stringData map[]string, 3:type string
SecretEnvSource: ...LocalObjectReference, optional bool?
SecretKeySelector atomic: ...LocalObjectReference, key!+ string, optional bool?
SecretProjection: ...LocalObjectReference, items []KeyToPath, 4:optional bool?
SecretReference atomic: name string, namespace string
SecretVolumeSource: secretName string, items []KeyToPath, defaultMode int32?, optional bool?
SecurityContext: capabilities Capabilities?, privileged bool?, seLinuxOptions SELinuxOptions?, 10:windowsOptions WindowsSecurityContextOptions?, 4:runAsUser int64?, 8:runAsGroup int64?, 5:runAsNonRoot bool?, readOnlyRootFilesystem bool?, allowPrivilegeEscalation bool?, 9:procMount string?, 11:seccompProfile SeccompProfile?, appArmorProfile AppArmorProfile?
SerializedReference kind: reference ObjectReference
Service kind: metadata meta.v1.ObjectMeta, spec ServiceSpec, status ServiceStatus
ServiceAccount kind: metadata meta.v1.ObjectMeta, secrets [name]ObjectReference, imagePullSecrets []LocalObjectReference, automountServiceAccountToken bool?
ServiceAccountTokenProjection: audience string, expirationSeconds int64?, path!+ string
ServicePort: name string, protocol string=TCP, 6:appProtocol string?, 3:port!+ int32, targetPort IntOrString, nodePort int32
ServiceSpec: ports [port+protocol]ServicePort, selector map[=]string, clusterIP string, 18:clusterIPs []string, 4:type string, externalIPs []string, 7:sessionAffinity string, loadBalancerIP string, loadBalancerSourceRanges []string, externalName string, externalTrafficPolicy string, healthCheckNodePort int32, publishNotReadyAddresses bool, sessionAffinityConfig SessionAffinityConfig?, 19:ipFamilies []string, 17:ipFamilyPolicy string?, 20:allocateLoadBalancerNodePorts bool?, loadBalancerClass string?, internalTrafficPolicy string?, trafficDistribution string?
ServiceStatus: loadBalancer LoadBalancerStatus, conditions [type]meta.v1.Condition
SessionAffinityConfig: clientIP ClientIPConfig?
SleepAction: seconds!+ int64
StorageOSPersistentVolumeSource: volumeName string, volumeNamespace string, fsType string, readOnly bool, secretRef ObjectReference?
StorageOSVolumeSource: volumeName string, volumeNamespace string, fsType string, readOnly bool, secretRef LocalObjectReference?
Sysctl: name!+ string, value!+ string
TCPSocketAction: port!+ IntOrString, host string
Taint: key!+ string, value string, effect!+ string, timeAdded Time?
Toleration: key string, operator string, value string, effect string, tolerationSeconds int64?
TopologySelectorLabelRequirement: key!+ string, values!+ []string
TopologySelectorTerm atomic: matchLabelExpressions []TopologySelectorLabelRequirement
TopologySpreadConstraint: maxSkew!+ int32, topologyKey!+ string, whenUnsatisfiable!+ string, labelSelector meta.v1.LabelSelector?, minDomains int32?, nodeAffinityPolicy string?, nodeTaintsPolicy string?, matchLabelKeys []string
TypedLocalObjectReference atomic: apiGroup+ string?, kind!+ string, name!+ string
TypedObjectReference: apiGroup+ string?, kind!+ string, name!+ string, namespace string?
Volume: name!+ string, ...VolumeSource
VolumeDevice: name!+ string, devicePath!+ string
VolumeMount: name!+ string, readOnly bool, 7:recursiveReadOnly string?, 3:mountPath!+ string, subPath string, mountPropagation string?, subPathExpr string
VolumeMountStatus: name!+ string, mountPath!+ string, readOnly bool, recursiveReadOnly string?, volumeStatus VolumeStatus?
VolumeNodeAffinity: required NodeSelector?
VolumeProjection: secret SecretProjection?, downwardAPI DownwardAPIProjection?, configMap ConfigMapProjection?, serviceAccountToken ServiceAccountTokenProjection?, clusterTrustBundle ClusterTrustBundleProjection?, podCertificate PodCertificateProjection?
VolumeResourceRequirements: limits map[]Quantity, requests map[]Quantity
VolumeSource: hostPath HostPathVolumeSource?, emptyDir EmptyDirVolumeSource?, gcePersistentDisk GCEPersistentDiskVolumeSource?, awsElasticBlockStore AWSElasticBlockStoreVolumeSource?, gitRepo GitRepoVolumeSource?, secret SecretVolumeSource?, nfs NFSVolumeSource?, iscsi ISCSIVolumeSource?, glusterfs GlusterfsVolumeSource?, persistentVolumeClaim PersistentVolumeClaimVolumeSource?, rbd RBDVolumeSource?, flexVolume FlexVolumeSource?, cinder CinderVolumeSource?, cephfs CephFSVolumeSource?, flocker FlockerVolumeSource?, downwardAPI DownwardAPIVolumeSource?, fc FCVolumeSource?, azureFile AzureFileVolumeSource?, configMap ConfigMapVolumeSource?, vsphereVolume VsphereVirtualDiskVolumeSource?, quobyte QuobyteVolumeSource?, azureDisk AzureDiskVolumeSource?, photonPersistentDisk PhotonPersistentDiskVolumeSource?, 26:projected ProjectedVolumeSource?, 24:portworxVolume PortworxVolumeSource?, scaleIO ScaleIOVolumeSource?, 27:storageos StorageOSVolumeSource?, csi CSIVolumeSource?, ephemeral EphemeralVolumeSource?, image ImageVolumeSource?
VolumeStatus: image ImageVolumeStatus?
VsphereVirtualDiskVolumeSource: volumePath!+ string, fsType string, storagePolicyName string, storagePolicyID string
WeightedPodAffinityTerm: weight!+ int32, podAffinityTerm!+ PodAffinityTerm
WindowsSecurityContextOptions: gmsaCredentialSpecName string?, gmsaCredentialSpec string?, runAsUserName string?, hostProcess bool?
# meta.v1 io.k8s.apimachinery.pkg.apis.meta.v1 v1
APIGroup kind: name!+ string, versions!+ []GroupVersionForDiscovery, preferredVersion GroupVersionForDiscovery, serverAddressByClientCIDRs []ServerAddressByClientCIDR
APIVersions kind: versions!+ []string, serverAddressByClientCIDRs!+ []ServerAddressByClientCIDR
Condition: type!+ string, status!+ string, observedGeneration int64, lastTransitionTime!+ Time, reason!+ string, message!+ string
DeleteOptions kind: gracePeriodSeconds int64?, preconditions Preconditions?, orphanDependents bool?, propagationPolicy string?, dryRun []string, ignoreStoreReadErrorWithClusterBreakingPotential bool?
FieldSelectorRequirement: key!+ string, operator!+ string, values []string
GroupVersionForDiscovery: groupVersion!+ string, version!+ string
LabelSelector atomic: matchLabels map[]string, matchExpressions []LabelSelectorRequirement
LabelSelectorRequirement: key!+ string, operator!+ string, values []string
ListMeta: selfLink string, resourceVersion string, continue string, remainingItemCount int64?, shardInfo ShardInfo?
ManagedFieldsEntry: manager string, operation string, apiVersion string, time Time?, 6:fieldsType string, fieldsV1 any?, subresource string
ObjectMeta: name string, generateName string, namespace string, selfLink string, uid string, resourceVersion string, generation int64, creationTimestamp* Time, deletionTimestamp Time?, deletionGracePeriodSeconds int64?, labels map[]string, annotations map[]string, ownerReferences [uid]OwnerReference, finalizers [=]string, 17:managedFields []ManagedFieldsEntry
OwnerReference atomic: 5:apiVersion!+ string, 1:kind!+ string, 3:name!+ string, uid!+ string, 6:controller bool?, blockOwnerDeletion bool?
PartialObjectMetadata kind: metadata ObjectMeta
Preconditions: uid string?, resourceVersion string?
ServerAddressByClientCIDR: clientCIDR!+ string, serverAddress!+ string
ShardInfo: selector!+ string
Status kind: metadata ListMeta, status string, message string, reason string, details StatusDetails?, code int32
StatusCause: reason string, message string, field string
StatusDetails: name string, group string, kind string, 6:uid string, 4:causes []StatusCause, retryAfterSeconds int32
`;
