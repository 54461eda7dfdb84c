/** Small inputs for the controllers that give each pod an identity: an ordinal with its claims, or a node. */
import { revisionHash, templatePatch } from "../../../../models/controllers/shared/history.ts";
import { templateHash } from "../../../../models/machinery/hash.ts";
import type { DaemonSet, Pod, StatefulSet } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { merged, weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { asStored } from "../../cluster/system/stub-api.ts";
import { listOf } from "../shared/draws.ts";
import { nodeRef, objectRef } from "../shared/episode.ts";
import { applying, deleting, patching } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { anyOf, changing } from "./changes.ts";
import { ago, type Component, controlledBy, few, fewParts, ofKind, oneOf, withProbability } from "./component.ts";
import { withConnectionFaults } from "./connection-faults.ts";
import { LABELS, membership, ownerMetadata, podChange, somePods, TEMPLATE, workloadChange } from "./pods.ts";
import { withRefusals } from "./refusals.ts";
import { withFailedAdoption, withReplacement } from "./replacements.ts";
import { foreignCondition, optionalFields, withOwnerChange } from "./workloads.ts";

function workloadOf(kind: string, metadata: object, fields: object): ManifestSpec {
  const spec = { selector: { matchLabels: LABELS }, template: TEMPLATE, ...fields };
  return manifest("apps/v1", kind, "", "web", { metadata, spec });
}

const REVISIONS = "controllerrevisions.apps";

const setMetadata = merged(ownerMetadata, withProbability(0.2, oneOf({ annotations: { note: "a" } })));
const minReadySeconds = fc.constantFrom(0, 15, 30, 300);
const revisionHistoryLimit = weighted([4, 10], [1, 0], [1, 1], [1, 2]);

/**
 * Generates the templates of a set's revisions, oldest first, as letters. The set's own template is `a`. It may be the
 * latest one, have no revision yet, have an earlier one as after a rollback, or have two. A capital letter stands for
 * a revision without an owner. The revision `x` has the name that the set would give to the revision of `a`. So has
 * `X`, which also has the template `a`, but which the set does not select. The set controls `u`, but does not select it.
 */
const history = weighted(
  [2, "a"],
  [8, "ba"],
  [3, "cba"],
  [1, "dcba"],
  [1, ""],
  [1, "b"],
  [1, "ab"],
  [1, "aba"],
  [1, "bA"],
  [1, "cbA"],
  [2, "DCba"],
  [1, "X"],
  [1, "uba"],
  [2, "xcb"],
);

/**
 * Returns the ControllerRevisions of a set for a {@link history}. Unless it is `x`, the revision `n` has the name and the
 * hash `web-rn`.
 */
function revisionsOf(set: ManifestSpec, letters: string): readonly ManifestSpec[] {
  const { kind, spec } = asStored(asKubeObject(set)) as StatefulSet;
  const ownHash = () =>
    kind === "StatefulSet" ? revisionHash(templatePatch(spec.template), 0) : templateHash(spec.template, null);
  return [...letters].map((letter, i) => {
    const name = letter.toLowerCase() === "x" ? `web-${ownHash()}` : `web-r${i + 1}`;
    const part = "aAX".includes(letter) ? {} : { metadata: { annotations: { revision: letter } } };
    return manifest("apps/v1", "ControllerRevision", "", name, {
      metadata: {
        labels: { ...(!"Xu".includes(letter) && LABELS), [keys.REVISION_HASH_LABEL]: name },
        ...(letter === letter.toLowerCase() && controlledBy(kind, "web")),
      },
      data: { spec: { template: { ...overlay(spec.template, part), $patch: "replace" } } },
      revision: i + 1,
    });
  });
}

/** Generates a change of a set's template to an earlier one of its {@link history}, or to a new one. */
function templateChange(resource: string) {
  const to = (revision: string) => ({ spec: { template: { metadata: { annotations: { revision } } } } });
  return anyOf(...["b", "e"].map((letter) => patching(objectRef(resource, "default", "web"), to(letter))));
}

/** Generates by how many revisions a pod is behind the latest one. */
const revisionsBehind = weighted([4, 0], [4, 1], [1, 2]);

const revisionAt = (letters: string, behind: number) => `web-r${Math.max(1, letters.length - behind)}`;

/** Generates one value for each pod that a set can have. */
const forEachPod = <T>(value: Arbitrary<T>) => listOf(value, 5);

const retention = fc.constantFrom("Retain", "Delete");
const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const CO_OWNED = { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "backup", uid: "backup" }] };

/**
 * Generates the metadata of the claim of a pod, or null if the claim is missing. `usual` stands for the owner that the
 * set's retention policy gives a claim.
 */
const claimOf = (pod: string) =>
  weighted<object | "usual" | null>(
    [36, "usual"],
    [2, {}],
    [3, null],
    [1, controlledBy("StatefulSet", "web")],
    [1, controlledBy("Pod", pod, "v1")],
    // The owner is an earlier one of that name, or an older version of Kubernetes has written the reference.
    ...[controlledBy("StatefulSet", "web"), controlledBy("Pod", pod, "v1")].flatMap(({ ownerReferences: [owner] }) =>
      [{ uid: "earlier" }, { controller: null }].map(
        (part) => [1, { ownerReferences: [overlay(owner, part)] }] as const,
      ),
    ),
    [1, controlledBy("StatefulSet", "other")],
    [1, controlledBy("ReplicaSet", "web")],
    [1, controlledBy("ReplicaSet", "other")],
    [1, CO_OWNED],
    [1, overlay(CO_OWNED, controlledBy("StatefulSet", "web"))],
    [1, overlay(CO_OWNED, controlledBy("ReplicaSet", "other"))],
    [1, overlay(CO_OWNED, controlledBy("Pod", pod, "v1"))],
    [1, { deletionTimestamp: ago(5), finalizers: [keys.CLAIM_PROTECTION_FINALIZER] }],
  );

const statefulSetObjects = fc
  .record({
    spec: fc.record({
      // The names of the pods begin with the ordinal 1.
      ordinals: fc.record({ start: weighted([8, 1], [1, 0], [1, 2]) }),
      minReadySeconds,
      revisionHistoryLimit,
      podManagementPolicy: fc.constantFrom("OrderedReady", "Parallel"),
      updateStrategy: weighted<object>(
        [3, {}],
        [1, { type: "OnDelete" }],
        ...[
          { partition: 1 },
          { partition: 2 },
          { partition: 5 },
          { maxUnavailable: 2 },
          { maxUnavailable: "70%", partition: 1 },
        ].map((rollingUpdate) => [1, { type: "RollingUpdate", rollingUpdate }] as const),
      ),
      persistentVolumeClaimRetentionPolicy: fc.record({ whenDeleted: retention, whenScaled: retention }),
    }),
    metadata: setMetadata,
    more: weighted([9, 0], [2, 1], [1, 2], [1, -1], [2, -2]),
    letters: history,
    currentBehind: revisionsBehind,
    pods: somePods("web", 4, membership("StatefulSet"), 1),
    /** The number of pods that an update from the top has replaced, or null if pods have any revision. */
    updated: fc.constantFrom(null, null, 0, 1, 1, 2),
    states: forEachPod(fc.tuple(revisionsBehind, weighted([20, "usual"], [2, "missing"], [1, "unlabelled"]))),
    claims: few(
      fc.tuple(fc.constantFrom("data", "logs"), fc.tuple(...[1, 2, 3, 4].map((ordinal) => claimOf(`web-${ordinal}`)))),
      ([name]) => name,
    ),
    /** A claim replaces the template's volume of the same name. */
    ownVolumes: withProbability(0.2, oneOf({ spec: { volumes: [{ name: "logs", emptyDir: {} }] } })),
    /** Whether the first pod also exists with the ordinal 0, which most sets do not have. */
    hasPodZero: weighted([9, false], [1, true]),
    /** The name of a further pod that the set selects, although the set would give no pod that name. */
    stranger: weighted([34, null], [2, "other-1"], [2, "web-extra"], [1, "web-01"], [1, "web-003"]),
    optional: optionalFields,
    foreignCondition,
    rare: withProbability(
      0.15,
      oneOf({ serviceName: null }, { volumeClaimTemplates: null }, { revisionHistoryLimit: -1 }),
    ),
    claimMetadata: withProbability(0.3, oneOf({ labels: { app: "disk", tier: "fast" }, annotations: { note: "c" } })),
  })
  .map(({ spec, metadata, more, letters, currentBehind, pods, updated, states, claims, ...drawn }) => {
    const { ownVolumes, hasPodZero, stranger, optional, rare, claimMetadata } = drawn;
    const volumeClaimTemplates = claims.map(([name]) => ({ metadata: { name, ...claimMetadata }, spec: CLAIM }));
    const template = overlay(TEMPLATE, ownVolumes);
    const replicas = Math.max(0, pods.length + more);
    const own = { replicas, serviceName: "web", template, volumeClaimTemplates };
    const plain = workloadOf("StatefulSet", metadata, { ...spec, ...own });
    const set = overlay(overlay(plain, optional), { spec: rare });
    const status = { replicas: pods.length, currentRevision: revisionAt(letters, currentBehind) };
    const members = [pods[0]!, ...pods].flatMap((pod, ordinal) => {
      const [any, state] = states[ordinal]!;
      if (state === "missing" || (ordinal === 0 && !hasPodZero)) return [];
      const name = `web-${ordinal}`;
      const behind = updated === null ? any : Number(ordinal <= pods.length - updated);
      const identity = { [keys.POD_NAME_LABEL]: name, [keys.POD_INDEX_LABEL]: String(ordinal) };
      const labels = { [keys.REVISION_HASH_LABEL]: revisionAt(letters, behind), ...(state === "usual" && identity) };
      const volumes = claims.map(([one]) => ({ name: one, persistentVolumeClaim: { claimName: `${one}-${name}` } }));
      return [overlay(pod, { metadata: { name, labels }, spec: { volumes } })];
    });
    if (stranger !== null) members.push(overlay(pods[0]!, { metadata: { name: stranger, ownerReferences: null } }));
    const goesWithSet = spec.persistentVolumeClaimRetentionPolicy.whenDeleted === "Delete";
    const usual = goesWithSet ? controlledBy("StatefulSet", "web") : {};
    const existing = claims.flatMap(([claim, ofPods]) =>
      ofPods.slice(0, pods.length + 1).flatMap((own, i) => {
        const metadata = { name: `${claim}-web-${i + 1}`, labels: LABELS, ...(own === "usual" ? usual : own) };
        return own === null ? [] : [{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: CLAIM }];
      }),
    );
    const stored = overlay(letters === "" ? set : { ...set, status }, drawn.foreignCondition);
    return [stored, ...revisionsOf(set, letters), ...members, ...existing];
  });

const statefulSetInputs = changing(
  statefulSetObjects,
  [podChange, fc.oneof(workloadChange("statefulsets"), templateChange("statefulsets"))],
  weighted([5, {}], [2, { allowsMaxUnavailable: true }], [2, { replacesBrokenPods: true }]),
);

const disturbedStatefulSet = withFailedAdoption(withOwnerChange(statefulSetInputs, "Pod", "pods"), "statefulsets");

/** A StatefulSet at any stage of an update, whose pods and claims may be missing, surplus or terminating. */
export const STATEFULSET: Component = withConnectionFaults(["pods", "statefulsets", "controllerrevisions"], {
  weight: 3,
  subject: ofKind("StatefulSet"),
  durationMs: 2100,
  inputs: withRefusals(disturbedStatefulSet, "pods", "pods", "persistentvolumeclaims", REVISIONS),
});

const taint = oneOf(
  ...["NoSchedule", "NoExecute", "PreferNoSchedule"].map((effect) => ({ key: "t", effect })),
  { key: keys.UNREACHABLE_TAINT, effect: "NoExecute" },
  { key: keys.UNSCHEDULABLE_TAINT, effect: "NoSchedule" },
  { key: keys.NETWORK_UNAVAILABLE_TAINT, effect: "NoSchedule" },
);

const node = fc.tuple(
  withProbability(0.8, oneOf({ metadata: { labels: { role: "web" } } })),
  withProbability(
    0.3,
    few(taint).map((taints) => ({ spec: { taints } })),
  ),
);

const requiring = (...nodeSelectorTerms: object[]) => ({
  affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
});

const placement = oneOf(
  { nodeSelector: { role: "web" } },
  requiring({ matchExpressions: [{ key: "role", operator: "Exists" }] }),
  { tolerations: [{ key: "t", operator: "Exists" }] },
  { tolerations: [{ key: "t", operator: "Exists", effect: "NoSchedule" }] },
  { tolerations: [{ key: keys.UNREACHABLE_TAINT, operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 }] },
  // Each differs in one field from a toleration that all daemon pods get.
  {
    tolerations: [
      { key: keys.UNREACHABLE_TAINT, operator: "Exists", effect: "NoSchedule" },
      { key: keys.UNSCHEDULABLE_TAINT, operator: "Equal", effect: "NoSchedule" },
    ],
  },
  { hostNetwork: true },
  { nodeName: "node-1" },
);

/**
 * Returns the fields that pin a daemon pod to a node, and that bind it there unless it waits for the scheduler. For
 * node-2, other requirements come first, as in a pod that a person has written.
 */
function pinned(pod: ManifestSpec, nodeName: string): object {
  const isBound = (pod as unknown as Pod).spec.nodeName !== undefined;
  const own = { key: "metadata.name", operator: "In", values: [nodeName] };
  const affinity =
    nodeName === "node-2"
      ? requiring(
          { matchExpressions: [{ key: "spare", operator: "Exists" }] },
          { matchFields: [{ ...own, operator: "NotIn", values: ["node-1"] }, own] },
        )
      : requiring({ matchFields: [own] });
  return { ...affinity, ...(isBound && { nodeName }) };
}

const FIRST_NODE = nodeRef("node-1");

const nodeChange = anyOf(
  ...[null, ...["NoExecute", "NoSchedule"].map((effect) => [{ key: "t", effect }])].map((taints) =>
    patching(FIRST_NODE, { spec: { taints } }),
  ),
  ...[null, "web"].map((role) => patching(FIRST_NODE, { metadata: { labels: { role } } })),
  deleting(FIRST_NODE),
  applying(manifest("v1", "Node", "", "node-6")),
  // A pod may already be bound to this node.
  applying(manifest("v1", "Node", "", "node-4", { spec: { taints: [{ key: "t", effect: "NoExecute" }] } })),
);

const daemonSetObjects = fc
  .record({
    spec: fc.record({
      minReadySeconds,
      revisionHistoryLimit,
      updateStrategy: oneOf(
        { type: "OnDelete" },
        { type: "OnDelete", rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
        ...[1, 2, "50%", "50%"].map((maxUnavailable) => ({ rollingUpdate: { maxUnavailable } })),
        ...[1, 1, "50%"].map((maxSurge) => ({ rollingUpdate: { maxUnavailable: 0, maxSurge } })),
      ),
    }),
    metadata: setMetadata,
    placement: withProbability(0.5, fewParts(placement)),
    nodes: forEachPod(node),
    further: merged(optionalFields, foreignCondition),
    /** Whether all pods have failed on the first node, so that each deletion doubles its backoff. */
    keepsFailing: weighted([14, false], [1, true]),
    /** By how many the nodes outnumber the pods. */
    more: weighted([5, 0], [4, -1], [1, -2], [2, 1], [1, 4]),
    letters: history,
    pods: somePods("web", 5, membership("DaemonSet"), 1),
    /**
     * Whether each node is eligible and has the pods that a rolling update leaves there, which includes a new one that
     * is not ready during a surge. Only then does a sync take the next step of the update.
     */
    isSteady: fc.boolean(),
    /** A pod is on the next node in turn, or on the one with this number, which may be gone. Node 7 never binds it. */
    states: forEachPod(fc.tuple(revisionsBehind, weighted([18, 0], [1, 1], [2, 4], [1, 7]))),
  })
  .map(({ spec, metadata, placement, nodes, more, letters, pods, isSteady, states, further, keepsFailing }) => {
    const set = overlay(overlay(workloadOf("DaemonSet", metadata, spec), further), {
      spec: { template: { spec: isSteady ? {} : placement } },
    });
    const surges = (set as unknown as DaemonSet).spec.updateStrategy?.rollingUpdate?.maxSurge !== undefined;
    const count = Math.max(1, pods.length + (isSteady ? (surges ? Math.min(0, more) : 0) : more));
    const present = nodes.slice(0, count).map((parts) => (isSteady ? [] : parts));
    return [
      set,
      ...revisionsOf(set, letters),
      ...present.map((parts, i) => parts.reduce<ManifestSpec>(overlay, manifest("v1", "Node", "", `node-${i + 1}`))),
      ...pods.map((pod, i) => {
        if (keepsFailing)
          return overlay(pod, {
            metadata: { labels: { [keys.REVISION_HASH_LABEL]: revisionAt(letters, 0) } },
            spec: pinned(pod, "node-1"),
            status: { phase: "Failed", conditions: null },
          });
        const [any, number] = states[i]!;
        const isSurge = isSteady && i >= count;
        const hasSurge = isSteady && i + count < pods.length;
        const labels = { [keys.REVISION_HASH_LABEL]: revisionAt(letters, isSurge ? 0 : hasSurge ? 1 : any) };
        const node = `node-${isSteady || number === 0 ? (i % present.length) + 1 : number}`;
        if (node === "node-7")
          return overlay(pod, {
            metadata: { labels, deletionTimestamp: null, deletionGracePeriodSeconds: null },
            spec: { ...pinned(pod, node), nodeName: null },
            status: { phase: "Pending", conditions: null },
          });
        const starting = isSurge ? { status: { phase: "Pending", conditions: null } } : {};
        return overlay(pod, { metadata: { labels }, spec: pinned(pod, node), ...starting });
      }),
    ];
  });

const daemonSetInputs = changing(
  daemonSetObjects,
  [podChange, fc.oneof(nodeChange, nodeChange, templateChange("daemonsets"))],
  weighted<object>(
    [3, {}],
    [1, { burstReplicas: 1 }],
    [2, { failedPodsBackoffUs: 200_000, failedPodsBackoffMaxUs: 500_000 }],
  ),
);

const disturbedDaemonSet = withReplacement(withOwnerChange(daemonSetInputs, "Pod", "pods"), "daemonsets");

/** A DaemonSet at any stage of an update, whose nodes may have no pod, several, or one that must not run there. */
export const DAEMONSET: Component = withConnectionFaults(["pods", "pods", "daemonsets", "controllerrevisions"], {
  weight: 3,
  subject: ofKind("DaemonSet"),
  durationMs: 2100,
  inputs: withRefusals(withFailedAdoption(disturbedDaemonSet, "daemonsets"), "pods", "pods", "pods", REVISIONS),
});
