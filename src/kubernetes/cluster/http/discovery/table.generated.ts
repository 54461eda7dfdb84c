// Written by upstream/types from Kubernetes 1.36.3. Do not edit; see its README.
export const TABLE = `
# v1
bindings,binding,Namespaced,Binding,create,,
componentstatuses,componentstatus,Cluster,ComponentStatus,get+list,cs,
configmaps,configmap,Namespaced,ConfigMap,*,cm,
endpoints,endpoints,Namespaced,Endpoints,*,ep,
events,event,Namespaced,Event,*,ev,
limitranges,limitrange,Namespaced,LimitRange,*,limits,
namespaces,namespace,Cluster,Namespace,create+delete+get+list+patch+update+watch,ns,,finalize Namespace update,status Namespace get+patch+update
nodes,node,Cluster,Node,*,no,,proxy NodeProxyOptions create+delete+get+patch+update,status Node get+patch+update
persistentvolumeclaims,persistentvolumeclaim,Namespaced,PersistentVolumeClaim,*,pvc,,status PersistentVolumeClaim get+patch+update
persistentvolumes,persistentvolume,Cluster,PersistentVolume,*,pv,,status PersistentVolume get+patch+update
pods,pod,Namespaced,Pod,*,po,all,attach PodAttachOptions create+get,binding Binding create,ephemeralcontainers Pod get+patch+update,eviction policy/v1/Eviction create,exec PodExecOptions create+get,log Pod get,portforward PodPortForwardOptions create+get,proxy PodProxyOptions create+delete+get+patch+update,resize Pod get+patch+update,status Pod get+patch+update
podtemplates,podtemplate,Namespaced,PodTemplate,*,,
replicationcontrollers,replicationcontroller,Namespaced,ReplicationController,*,rc,all,scale autoscaling/v1/Scale get+patch+update,status ReplicationController get+patch+update
resourcequotas,resourcequota,Namespaced,ResourceQuota,*,quota,,status ResourceQuota get+patch+update
secrets,secret,Namespaced,Secret,*,,
serviceaccounts,serviceaccount,Namespaced,ServiceAccount,*,sa,,token authentication.k8s.io/v1/TokenRequest create
services,service,Namespaced,Service,*,svc,all,proxy ServiceProxyOptions create+delete+get+patch+update,status Service get+patch+update
# apiregistration.k8s.io/v1
apiservices,apiservice,Cluster,APIService,*,,api-extensions,status APIService get+patch+update
# apps/v1
controllerrevisions,controllerrevision,Namespaced,ControllerRevision,*,,
daemonsets,daemonset,Namespaced,DaemonSet,*,ds,all,status DaemonSet get+patch+update
deployments,deployment,Namespaced,Deployment,*,deploy,all,scale autoscaling/v1/Scale get+patch+update,status Deployment get+patch+update
replicasets,replicaset,Namespaced,ReplicaSet,*,rs,all,scale autoscaling/v1/Scale get+patch+update,status ReplicaSet get+patch+update
statefulsets,statefulset,Namespaced,StatefulSet,*,sts,all,scale autoscaling/v1/Scale get+patch+update,status StatefulSet get+patch+update
# events.k8s.io/v1
events,event,Namespaced,Event,*,ev,
# authentication.k8s.io/v1
selfsubjectreviews,selfsubjectreview,Cluster,SelfSubjectReview,create,,
tokenreviews,tokenreview,Cluster,TokenReview,create,,
# authorization.k8s.io/v1
localsubjectaccessreviews,localsubjectaccessreview,Namespaced,LocalSubjectAccessReview,create,,
selfsubjectaccessreviews,selfsubjectaccessreview,Cluster,SelfSubjectAccessReview,create,,
selfsubjectrulesreviews,selfsubjectrulesreview,Cluster,SelfSubjectRulesReview,create,,
subjectaccessreviews,subjectaccessreview,Cluster,SubjectAccessReview,create,,
# autoscaling/v2
horizontalpodautoscalers,horizontalpodautoscaler,Namespaced,HorizontalPodAutoscaler,*,hpa,all,status HorizontalPodAutoscaler get+patch+update
# autoscaling/v1
horizontalpodautoscalers,horizontalpodautoscaler,Namespaced,HorizontalPodAutoscaler,*,hpa,all,status HorizontalPodAutoscaler get+patch+update
# batch/v1
cronjobs,cronjob,Namespaced,CronJob,*,cj,all,status CronJob get+patch+update
jobs,job,Namespaced,Job,*,,all,status Job get+patch+update
# certificates.k8s.io/v1
certificatesigningrequests,certificatesigningrequest,Cluster,CertificateSigningRequest,*,csr,,approval CertificateSigningRequest get+patch+update,status CertificateSigningRequest get+patch+update
# networking.k8s.io/v1
ingressclasses,ingressclass,Cluster,IngressClass,*,,
ingresses,ingress,Namespaced,Ingress,*,ing,,status Ingress get+patch+update
ipaddresses,ipaddress,Cluster,IPAddress,*,ip,
networkpolicies,networkpolicy,Namespaced,NetworkPolicy,*,netpol,
servicecidrs,servicecidr,Cluster,ServiceCIDR,*,,,status ServiceCIDR get+patch+update
# policy/v1
poddisruptionbudgets,poddisruptionbudget,Namespaced,PodDisruptionBudget,*,pdb,,status PodDisruptionBudget get+patch+update
# rbac.authorization.k8s.io/v1
clusterrolebindings,clusterrolebinding,Cluster,ClusterRoleBinding,*,,
clusterroles,clusterrole,Cluster,ClusterRole,*,,
rolebindings,rolebinding,Namespaced,RoleBinding,*,,
roles,role,Namespaced,Role,*,,
# storage.k8s.io/v1
csidrivers,csidriver,Cluster,CSIDriver,*,,
csinodes,csinode,Cluster,CSINode,*,,
csistoragecapacities,csistoragecapacity,Namespaced,CSIStorageCapacity,*,,
storageclasses,storageclass,Cluster,StorageClass,*,sc,
volumeattachments,volumeattachment,Cluster,VolumeAttachment,*,,,status VolumeAttachment get+patch+update
volumeattributesclasses,volumeattributesclass,Cluster,VolumeAttributesClass,*,vac,
# admissionregistration.k8s.io/v1
mutatingadmissionpolicies,mutatingadmissionpolicy,Cluster,MutatingAdmissionPolicy,*,,api-extensions
mutatingadmissionpolicybindings,mutatingadmissionpolicybinding,Cluster,MutatingAdmissionPolicyBinding,*,,api-extensions
mutatingwebhookconfigurations,mutatingwebhookconfiguration,Cluster,MutatingWebhookConfiguration,*,,api-extensions
validatingadmissionpolicies,validatingadmissionpolicy,Cluster,ValidatingAdmissionPolicy,*,,api-extensions,status ValidatingAdmissionPolicy get+patch+update
validatingadmissionpolicybindings,validatingadmissionpolicybinding,Cluster,ValidatingAdmissionPolicyBinding,*,,api-extensions
validatingwebhookconfigurations,validatingwebhookconfiguration,Cluster,ValidatingWebhookConfiguration,*,,api-extensions
# apiextensions.k8s.io/v1
customresourcedefinitions,customresourcedefinition,Cluster,CustomResourceDefinition,*,crd+crds,api-extensions,status CustomResourceDefinition get+patch+update
# scheduling.k8s.io/v1
priorityclasses,priorityclass,Cluster,PriorityClass,*,pc,
# coordination.k8s.io/v1
leases,lease,Namespaced,Lease,*,,
# node.k8s.io/v1
runtimeclasses,runtimeclass,Cluster,RuntimeClass,*,,
# discovery.k8s.io/v1
endpointslices,endpointslice,Namespaced,EndpointSlice,*,,
# resource.k8s.io/v1
deviceclasses,deviceclass,Cluster,DeviceClass,*,,
resourceclaims,resourceclaim,Namespaced,ResourceClaim,*,,,status ResourceClaim get+patch+update
resourceclaimtemplates,resourceclaimtemplate,Namespaced,ResourceClaimTemplate,*,,
resourceslices,resourceslice,Cluster,ResourceSlice,*,,
# flowcontrol.apiserver.k8s.io/v1
flowschemas,flowschema,Cluster,FlowSchema,*,,,status FlowSchema get+patch+update
prioritylevelconfigurations,prioritylevelconfiguration,Cluster,PriorityLevelConfiguration,*,,,status PriorityLevelConfiguration get+patch+update
`;
