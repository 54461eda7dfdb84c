/**
 * The well-known keys of Kubernetes, each named once (kubernetes.io, "Well-Known Labels, Annotations and Taints";
 * k8s.io/api core/v1 well_known_labels.go, well_known_taints.go, annotation_key_constants.go).
 */

// ---- Labels of nodes

export const HOSTNAME_LABEL = "kubernetes.io/hostname";
export const ZONE_LABEL = "topology.kubernetes.io/zone";
export const REGION_LABEL = "topology.kubernetes.io/region";
export const OS_LABEL = "kubernetes.io/os";
export const ARCH_LABEL = "kubernetes.io/arch";
export const INSTANCE_TYPE_LABEL = "node.kubernetes.io/instance-type";
export const BETA_ZONE_LABEL = "failure-domain.beta.kubernetes.io/zone";
export const BETA_REGION_LABEL = "failure-domain.beta.kubernetes.io/region";
export const BETA_OS_LABEL = "beta.kubernetes.io/os";
export const BETA_ARCH_LABEL = "beta.kubernetes.io/arch";
export const BETA_INSTANCE_TYPE_LABEL = "beta.kubernetes.io/instance-type";
export const EXCLUDE_DISRUPTION_LABEL = "node.kubernetes.io/exclude-disruption";
export const NODE_ROLE_PREFIX = "node-role.kubernetes.io/";
export const CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane";
export const MASTER_LABEL = "node-role.kubernetes.io/master";
export const LEGACY_ROLE_LABEL = "kubernetes.io/role";

// ---- Taints

export const NODE_TAINT_PREFIX = "node.kubernetes.io/";
export const NOT_READY_TAINT = "node.kubernetes.io/not-ready";
export const UNREACHABLE_TAINT = "node.kubernetes.io/unreachable";
export const UNSCHEDULABLE_TAINT = "node.kubernetes.io/unschedulable";
export const MEMORY_PRESSURE_TAINT = "node.kubernetes.io/memory-pressure";
export const DISK_PRESSURE_TAINT = "node.kubernetes.io/disk-pressure";
export const PID_PRESSURE_TAINT = "node.kubernetes.io/pid-pressure";
export const NETWORK_UNAVAILABLE_TAINT = "node.kubernetes.io/network-unavailable";
export const OUT_OF_SERVICE_TAINT = "node.kubernetes.io/out-of-service";

// ---- Workloads

export const POD_TEMPLATE_HASH_LABEL = "pod-template-hash";
export const REVISION_HASH_LABEL = "controller-revision-hash";
/** The hash of a ControllerRevision of a StatefulSet. */
export const CONTROLLER_HASH_LABEL = "controller.kubernetes.io/hash";
export const POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name";
export const POD_INDEX_LABEL = "apps.kubernetes.io/pod-index";
export const DEPLOYMENT_ANNOTATION_PREFIX = "deployment.kubernetes.io/";
/** The revision number of a ReplicaSet (kubectl pkg/util/deployment). */
export const REVISION_ANNOTATION = "deployment.kubernetes.io/revision";
export const REVISION_HISTORY_ANNOTATION = "deployment.kubernetes.io/revision-history";
export const DESIRED_REPLICAS_ANNOTATION = "deployment.kubernetes.io/desired-replicas";
export const MAX_REPLICAS_ANNOTATION = "deployment.kubernetes.io/max-replicas";
export const DELETION_COST_ANNOTATION = "controller.kubernetes.io/pod-deletion-cost";
export const MIRROR_POD_ANNOTATION = "kubernetes.io/config.mirror";
export const LIMIT_RANGER_ANNOTATION = "kubernetes.io/limit-ranger";

// ---- Jobs

export const JOB_NAME_LABEL = "batch.kubernetes.io/job-name";
export const JOB_UID_LABEL = "batch.kubernetes.io/controller-uid";
export const LEGACY_JOB_NAME_LABEL = "job-name";
export const LEGACY_JOB_UID_LABEL = "controller-uid";
export const JOB_INDEX_ANNOTATION = "batch.kubernetes.io/job-completion-index";
/** The environment variable that has the index of a Job's pod. */
export const JOB_INDEX_VARIABLE = "JOB_COMPLETION_INDEX";
/**
 * The pod annotation that counts how often pods of the same Job completion index had failed before this pod was
 * created.
 */
export const INDEX_FAILURES_ANNOTATION = "batch.kubernetes.io/job-index-failure-count";
export const INDEX_IGNORED_FAILURES_ANNOTATION = "batch.kubernetes.io/job-index-ignored-failure-count";
export const SCHEDULED_AT_ANNOTATION = "batch.kubernetes.io/cronjob-scheduled-timestamp";
export const JOB_TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";
/** The value of `spec.managedBy` for the built-in controller. */
export const JOB_CONTROLLER_NAME = "kubernetes.io/job-controller";

// ---- Services

export const SERVICE_NAME_LABEL = "kubernetes.io/service-name";
export const SLICE_MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by";
export const ENDPOINTS_MANAGED_BY_LABEL = "endpoints.kubernetes.io/managed-by";
export const SKIP_MIRROR_LABEL = "endpointslice.kubernetes.io/skip-mirror";
export const OVER_CAPACITY_ANNOTATION = "endpoints.kubernetes.io/over-capacity";
export const TRIGGER_TIME_ANNOTATION = "endpoints.kubernetes.io/last-change-trigger-time";
/** Marks Endpoints that are the lock of an election, and belong to no service. */
export const LEADER_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";
export const HEADLESS_LABEL = "service.kubernetes.io/headless";
export const SERVICE_PROXY_NAME_LABEL = "service.kubernetes.io/service-proxy-name";
export const DEFAULT_INGRESS_CLASS_ANNOTATION = "ingressclass.kubernetes.io/is-default-class";
/** Keeps a service until its load balancer is deleted (service/helpers/helper.go, LoadBalancerCleanupFinalizer). */
export const LOAD_BALANCER_FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

// ---- Storage

export const DEFAULT_STORAGE_CLASS_ANNOTATION = "storageclass.kubernetes.io/is-default-class";
export const BETA_DEFAULT_STORAGE_CLASS_ANNOTATION = "storageclass.beta.kubernetes.io/is-default-class";
/**
 * The deprecated annotation for the storage class, which takes precedence over `storageClassName` (core/v1
 * BetaStorageClassAnnotation).
 */
export const BETA_STORAGE_CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
/** Names the node on which a claim is to be provisioned (component-helpers storage/volume, AnnSelectedNode). */
export const SELECTED_NODE_ANNOTATION = "volume.kubernetes.io/selected-node";
/** Marks a claim that is bound completely (component-helpers storage/volume, AnnBindCompleted). */
export const BIND_COMPLETED_ANNOTATION = "pv.kubernetes.io/bind-completed";
export const BOUND_BY_CONTROLLER_ANNOTATION = "pv.kubernetes.io/bound-by-controller";
export const PROVISIONED_BY_ANNOTATION = "pv.kubernetes.io/provisioned-by";
export const MIGRATED_PLUGINS_ANNOTATION = "storage.alpha.kubernetes.io/migrated-plugins";
export const CLAIM_PROTECTION_FINALIZER = "kubernetes.io/pvc-protection";
export const VOLUME_PROTECTION_FINALIZER = "kubernetes.io/pv-protection";
export const ATTRIBUTES_PROTECTION_FINALIZER = "kubernetes.io/vac-protection";
export const ATTRIBUTES_CLASSES = "volumeattributesclasses.storage.k8s.io";
/**
 * The provisioner name of a StorageClass without dynamic provisioning (component-helpers storage/volume,
 * NotSupportedProvisioner).
 */
export const NO_PROVISIONER = "kubernetes.io/no-provisioner";

// ---- Other objects

export const NAMESPACE_NAME_LABEL = "kubernetes.io/metadata.name";
export const POD_SECURITY_ENFORCE_LABEL = "pod-security.kubernetes.io/enforce";
/** Holds the manifest that `kubectl apply` was given last (kubectl pkg/util/apply.go). */
export const LAST_APPLIED_ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";
export const RESTARTED_AT_ANNOTATION = "kubectl.kubernetes.io/restartedAt";
export const CHANGE_CAUSE_ANNOTATION = "kubernetes.io/change-cause";
export const DESCRIPTION_ANNOTATION = "kubernetes.io/description";
export const INITIAL_EVENTS_END_ANNOTATION = "k8s.io/initial-events-end";

// ---- Security

export const POD_SECURITY_LABEL_PREFIX = "pod-security.kubernetes.io/";
export const APPARMOR_ANNOTATION_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
export const POD_SECCOMP_ANNOTATION = "seccomp.security.alpha.kubernetes.io/pod";
export const CONTAINER_SECCOMP_ANNOTATION_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
/** Marks the roles and bindings that the API server creates. */
export const BOOTSTRAPPING_LABEL = "kubernetes.io/bootstrapping";
export const AUTOUPDATE_ANNOTATION = "rbac.authorization.kubernetes.io/autoupdate";
export const MOUNTABLE_SECRETS_ANNOTATION = "kubernetes.io/enforce-mountable-secrets";
export const TOKEN_SECRET_TYPE = "kubernetes.io/service-account-token";
export const ACCOUNT_NAME_ANNOTATION = "kubernetes.io/service-account.name";
export const ACCOUNT_UID_ANNOTATION = "kubernetes.io/service-account.uid";
/**
 * The prefix of the claim names in a service account token that is stored in a Secret. The prefix is the token's
 * issuer.
 */
export const SECRET_TOKEN_CLAIM_PREFIX = "kubernetes.io/serviceaccount/";
/** The prefix of the keys in a user's `extra` values that describe the user's token. */
export const AUTHENTICATION_EXTRA_PREFIX = "authentication.kubernetes.io/";
export const API_CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client";
export const LEGACY_SIGNER = "kubernetes.io/legacy-unknown";
export const IP_MANAGED_BY_LABEL = "ipaddress.kubernetes.io/managed-by";
export const IP_FAMILY_LABEL = "ipaddress.kubernetes.io/ip-family";
export const INGRESS_CLASS_ANNOTATION = "kubernetes.io/ingress.class";

export const CRITICAL_POD_ANNOTATION = "scheduler.alpha.kubernetes.io/critical-pod";
/** Resources whose names contain this string are native, that is, defined by Kubernetes itself. */
export const NATIVE_RESOURCE_DOMAIN = "kubernetes.io/";

/** In `autoscaling/v1`, annotations with this prefix carry the fields that only v2 has. */
export const AUTOSCALER_ANNOTATION_PREFIX = "autoscaling.alpha.kubernetes.io/";

/** Names the container that kubectl chooses in a pod with several. */
export const DEFAULT_CONTAINER_ANNOTATION = "kubectl.kubernetes.io/default-container";

/** The label that Argo Rollouts adds to a Rollout's pods, and to the selectors of its Services. */
export const ROLLOUT_HASH_LABEL = "rollouts-pod-template-hash";

/** The type of a Secret with a certificate and its key. */
export const TLS_SECRET_TYPE = "kubernetes.io/tls";

/** The recommended label for the version of an application. */
export const APP_VERSION = "app.kubernetes.io/version";

/** The node label that excludes a node from the backends of external load balancers. */
export const EXCLUDE_FROM_LOAD_BALANCERS = "node.kubernetes.io/exclude-from-external-load-balancers";
