/** Features of roles, service accounts and Pod Security. None of them touches the workloads of a run. */
import { CLUSTER_ROLES, RBAC_GROUP } from "../../../../../models/machinery/rbac.ts";
import {
  ACCOUNT_NAME_ANNOTATION,
  POD_SECURITY_ENFORCE_LABEL,
  TOKEN_SECRET_TYPE,
} from "../../../../../models/machinery/well-known.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { listOf } from "../draws.ts";
import { kubectl, objectRef } from "../episode.ts";
import { overlay } from "../overlay.ts";
import { IMAGES, manifest, namespaceManifest } from "../workloads.ts";
import { type ClusterPart, controllerSettings, type FeatureContext, type FeatureTable } from "./feature.ts";
import { type Action, applying, deleting, timeline } from "./lifecycle/actions.ts";

const SESSION = 2;

function clusterRole(name: string, into: string, content: object): ManifestSpec {
  return { apiVersion: `${RBAC_GROUP}/v1`, kind: "ClusterRole", metadata: { name, labels: { into } }, ...content };
}

/**
 * Generates aggregated ClusterRoles: `admins` aggregates `readers`, and both aggregate roles that users add, change and
 * delete.
 */
function aggregatedRoles(context: FeatureContext): Arbitrary<ClusterPart> {
  const aggregate = (name: string, into: string) =>
    clusterRole(name, into, { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { into: name } }] } });
  const action = fc
    .tuple(
      fc.constantFrom("part-1", "part-2"),
      fc.constantFrom("readers", "admins", "none", null),
      fc.constantFrom("get", "list"),
    )
    .map(([name, into, verb]): Action => {
      if (into === null) return deleting(objectRef(CLUSTER_ROLES, "", name));
      return applying(clusterRole(name, into, { rules: [{ verbs: [verb], apiGroups: [""], resources: ["pods"] }] }));
    });
  const objects = [aggregate("admins", "none"), aggregate("readers", "admins")];
  const system = controllerSettings({ "clusterrole-aggregation": {} });
  return timeline(context, SESSION, action, 6).map((workload) => ({ objects, system, workload }));
}

/** An account and the Secret for its token are created and deleted in any order. */
function tokenSecrets(context: FeatureContext): Arbitrary<ClusterPart> {
  const account = manifest("v1", "ServiceAccount", "default", "robot");
  const metadata = { annotations: { [ACCOUNT_NAME_ANNOTATION]: "robot" } };
  const secret = manifest("v1", "Secret", "default", "robot-token", { metadata, type: TOKEN_SECRET_TYPE });
  const removal = deleting(objectRef("serviceaccounts", "default", "robot"));
  const action = fc.constantFrom(applying(account, secret), applying(secret), removal);
  const system = controllerSettings({ "serviceaccount-token": {} });
  return timeline(context, SESSION, action, 4).map((workload) => ({ objects: [account, secret], system, workload }));
}

const GUARDED = "guarded";

/** A pod spec that meets the restricted Pod Security Standard. It has a scheduling gate, so the pod never runs. */
export const RESTRICTED_SPEC = {
  schedulingGates: [{ name: "example.com/hold" }],
  securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  containers: [
    {
      name: "main",
      image: IMAGES.v1,
      securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
    },
  ],
};

const inContainer = (securityContext: object) => ({ containers: [{ name: "main", securityContext }] });

/** Patches of `RESTRICTED_SPEC`. Each patch either barely passes one Pod Security control, or violates it. */
export const SPEC_CHANGES: readonly object[] = [
  { hostNetwork: true },
  { volumes: [{ name: "host", hostPath: { path: "/" } }] },
  { initContainers: [{ name: "init", image: IMAGES.job }] },
  { initContainers: [{ name: "setup", image: IMAGES.job, securityContext: { privileged: true } }] },
  { containers: [{ name: "main", ports: [{ containerPort: 80, hostPort: 80 }] }] },
  { securityContext: { runAsNonRoot: null } },
  { securityContext: { seccompProfile: null } },
  ...[0, 1000].map((runAsUser) => ({ securityContext: { runAsUser } })),
  ...["NET_BIND_SERVICE", "CHOWN", "NET_RAW"].map((name) => inContainer({ capabilities: { add: [name] } })),
  ...["RuntimeDefault", "Unconfined"].map((type) => inContainer({ seccompProfile: { type } })),
  ...[true, false].map((runAsNonRoot) => inContainer({ runAsNonRoot })),
  inContainer({ allowPrivilegeEscalation: null }),
  inContainer({ capabilities: { drop: null } }),
];

/**
 * The admission plugins to disable, so that Pod Security is the only one enabled among those that only external clients
 * need. The others would reject or change the pods of other features.
 */
const ONLY_POD_SECURITY = ["ServiceAccountToken", "RuntimeClass", "PersistentVolumeClaimResize", "PodTopologyLabels"];

/** Pods at the edges of the standards are created in a namespace whose standard changes. */
function podSecurity(context: FeatureContext): Arbitrary<ClusterPart> {
  const labels = fc.constantFrom("baseline", "restricted").map((level) => ({ [POD_SECURITY_ENFORCE_LABEL]: level }));
  const specs = listOf(fc.subarray([...SPEC_CHANGES], { maxLength: 2 }), 3);
  const action: Arbitrary<Action> = fc.tuple(labels, specs).map(([values, drawn]) => (atMs) => [
    kubectl.label(atMs, SESSION, objectRef("namespaces", "", GUARDED), values),
    ...drawn.map((changes, i) => {
      const spec = changes.reduce(overlay, RESTRICTED_SPEC);
      return kubectl.create(atMs, SESSION, [manifest("v1", "Pod", GUARDED, `pod-${atMs}-${i}`, { spec })]);
    }),
  ]);
  const objects = [namespaceManifest(GUARDED)];
  const system = { config: { apiServer: { disableAdmissionPlugins: ONLY_POD_SECURITY } } };
  return timeline(context, SESSION, action, 3).map((workload) => ({ objects, system, workload }));
}

export const SECURITY_FEATURES: FeatureTable = {
  aggregatedRoles: { weight: 0.5, forCluster: aggregatedRoles },
  tokenSecrets: { weight: 0.5, forCluster: tokenSecrets },
  podSecurity: { weight: 0.7, forCluster: podSecurity },
};
