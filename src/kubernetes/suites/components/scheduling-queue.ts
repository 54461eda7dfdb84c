/**
 * Small clusters that change while pods wait, for the scheduler's queue and cache. Most changes concern the reason
 * why a pod waits.
 */
import type { KubeObject, Node, PersistentVolumeClaim, Pod } from "../../../../models/machinery/kinds/index.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import { scenarioWith } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { kubectl, objectRef } from "../shared/episode.ts";
import { type Action, barePod, type ObjectRef } from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { applying, deleting, inOrder, LAST_CHANGE_MS, patching, reporting } from "./changes.ts";
import { type Component, type Inputs, listOf, oneOf } from "./component.ts";
import { TERMINATING_NAMESPACE } from "./refusals.ts";
import { ASPECTS, type Aspect, clusterWith, NODE, SCHEDULER } from "./scheduler.ts";
import { NEW_LABELS, OBSTACLES } from "./scheduler-obstacles.ts";
import { CSI_DRIVERS, LEFTOVER_ATTACHMENT, PROVISIONED_CLAIMS } from "./scheduler-volumes.ts";

/** A change of one object. */
interface Edit {
  readonly appliesTo: (object: KubeObject) => boolean;
  readonly action: (ref: ObjectRef, object: never) => Action;
  /** Whether the object is missing at the start of the run. */
  readonly creates?: true;
}

const isWaiting = (object: KubeObject) => object.kind === "Pod" && (object as Pod).spec.nodeName === undefined;
const isRunning = (object: KubeObject) => object.kind === "Pod" && !isWaiting(object);
const isA = (kind: string) => (object: KubeObject) => object.kind === kind;
const isNode = isA("Node");

/** Generates one of several actions on an object. */
function edit<O>(appliesTo: Edit["appliesTo"], ...actions: ((ref: ObjectRef, object: O) => Action)[]): Arbitrary<Edit> {
  return fc.constantFrom(...actions.map((action) => ({ appliesTo, action })));
}

const patch = (part: object) => (ref: ObjectRef) => patching(ref, part);
const report = (status: object) => (ref: ObjectRef) => reporting(ref, status);
const label = (labels: object) => patch({ metadata: { labels } });

const tolerate =
  (toleration: object) =>
  (ref: ObjectRef, { spec }: Pod) =>
    patching(ref, { spec: { tolerations: [...(spec.tolerations ?? []), toleration] } });

const POD_LABELS = [{ app: "a" }, { app: "b" }, NEW_LABELS, NEW_LABELS, NEW_LABELS, { app: null }, { tier: "x" }].map(
  label,
);

function hasRequests(object: KubeObject): boolean {
  const { cpu = "0", memory = "0" } = (object as Pod).spec.containers[0]!.resources?.requests ?? {};
  return cpu !== "0" || memory !== "0";
}

const resize =
  (amounts: Readonly<Record<string, string>>) =>
  (ref: ObjectRef, { spec }: Pod): Action => {
    const own = Object.entries(spec.containers[0]!.resources!.requests!).filter(([, amount]) => amount !== "0");
    const requests = Object.fromEntries(own.map(([name, amount]) => [name, amounts[name] ?? amount]));
    const part = { spec: { containers: [{ name: "main", resources: { requests } }] } };
    return (atMs) => [
      { ...kubectl.patch(atMs, 0, ref, part), type: "strategic", subresource: "resize" } as ClusterOperation,
    ];
  };

const RESIZES = [{ cpu: "10m" }, { memory: "8Mi" }, { cpu: "10m", memory: "8Mi" }, { cpu: "1" }].map(resize);

/** Creates an object, and then gives it the status or the taints that the API server has replaced. */
function create(ref: ObjectRef, object: ManifestSpec): Action {
  const { kind, status } = object as { readonly kind?: string; readonly status?: object };
  if (kind === "Pod") return applying(overlay(object, { metadata: NOT_DELETED, spec: OF_ADMISSION, status: null }));
  const taints = (object as unknown as Node).spec?.taints ?? null;
  const then = kind === "Node" ? patching(ref, { spec: { taints } }) : status && reporting(ref, status);
  return (atMs) => [...applying(object)(atMs), ...(then?.(atMs) ?? [])];
}

function addNode(zone: string): Action {
  const name = `node-in-${zone}`;
  const labels = { [keys.HOSTNAME_LABEL]: name, [keys.ZONE_LABEL]: zone, size: "2" };
  return create(objectRef("nodes", "", name), { ...NODE, metadata: { name, labels } });
}

const NOT_DELETED = { deletionTimestamp: null, deletionGracePeriodSeconds: null };

/** The fields of a pod that only admission may set. */
const OF_ADMISSION = { priority: null, preemptionPolicy: null, overhead: null };

const arrival = (appliesTo: Edit["appliesTo"]) => fc.constant<Edit>({ appliesTo, action: create, creates: true });

const EDITS = {
  toleration: edit(
    isWaiting,
    ...[{ key: "t" }, { key: "t" }, { key: "u" }, {}].map((one) => tolerate({ ...one, operator: "Exists" })),
  ),
  cordonToleration: edit(isWaiting, tolerate({ key: keys.UNSCHEDULABLE_TAINT, operator: "Exists" })),
  gates: edit(
    (object) => isWaiting(object) && (object as Pod).spec.schedulingGates !== undefined,
    patch({ spec: { schedulingGates: null } }),
    (ref, { spec }: Pod) => patching(ref, { spec: { schedulingGates: spec.schedulingGates!.slice(1) } }),
  ),
  ownLabels: edit(isWaiting, ...POD_LABELS),
  ownRequests: edit((object) => isWaiting(object) && hasRequests(object), ...RESIZES),
  waitingPodGone: edit(isWaiting, (ref) => deleting(ref)),
  newWaitingPod: arrival(isWaiting),
  podLabels: edit(isRunning, ...POD_LABELS),
  podRequests: edit((object) => isRunning(object) && hasRequests(object), ...RESIZES),
  podGone: edit(
    isRunning,
    (ref) => deleting(ref, { gracePeriodSeconds: 0 }),
    (ref) => deleting(ref, { gracePeriodSeconds: 0 }),
    (ref) => deleting(ref),
    ...["Succeeded", "Failed"].map((phase) => report({ phase })),
  ),
  newPod: arrival(isRunning),
  wantedPod: edit(isNode, ({ name }) => applying(barePod({ name: "wanted", labels: NEW_LABELS }, { nodeName: name }))),
  taints: edit(
    isNode,
    ...[null, null, [{ key: "t", value: "1", effect: "NoSchedule" }], [{ key: "t", effect: "PreferNoSchedule" }]].map(
      (taints) => patch({ spec: { taints } }),
    ),
  ),
  cordon: edit(isNode, (ref, { spec }: Node) => patching(ref, { spec: { unschedulable: !spec?.unschedulable } })),
  zone: edit(isNode, ...["zone-1", "zone-2", "zone-3", null].map((zone) => label({ [keys.ZONE_LABEL]: zone }))),
  size: edit(isNode, ...["2", "2", null].map((size) => label({ size }))),
  allocatable: edit(
    isNode,
    ...[{ cpu: "9" }, { memory: "20Gi" }, { pods: "30" }, { "example.com/gpu": "4" }, { cpu: "500m" }].map(
      (allocatable) => report({ allocatable }),
    ),
  ),
  nodeReplaced: edit(isNode, (ref, node: ManifestSpec) => (atMs) => [
    ...deleting(ref)(atMs),
    ...create(ref, node)(atMs),
  ]),
  nodeGone: edit(isNode, (ref) => deleting(ref)),
  newNode: arrival(isNode),
  emptyNode: edit(isNode, ...["zone-1", "zone-2", "zone-4"].map((zone) => () => addNode(zone))),
  newClaim: arrival(isA("PersistentVolumeClaim")),
  newVolume: arrival(isA("PersistentVolume")),
  newClass: arrival(isA("StorageClass")),
  volume: edit(
    isA("PersistentVolume"),
    patch({ spec: { capacity: { storage: "3Gi" } } }),
    ...["zone-1", "zone-2", null].map((zone) => label({ [keys.ZONE_LABEL]: zone })),
  ),
  claim: edit(
    isA("PersistentVolumeClaim"),
    (ref) => deleting(ref),
    ...["node-1", null].map((node) => patch({ metadata: { annotations: { [keys.SELECTED_NODE_ANNOTATION]: node } } })),
  ),
  claimBound: edit(
    (object) =>
      object.kind === "PersistentVolumeClaim" && (object as PersistentVolumeClaim).spec.volumeName === undefined,
    (ref) =>
      patching(ref, {
        metadata: { annotations: { [keys.BIND_COMPLETED_ANNOTATION]: "yes" } },
        spec: { volumeName: ref.name.replace("delayed", "free") },
      }),
  ),
  detachment: edit(isA("VolumeAttachment"), (ref) => deleting(ref)),
  newCapacity: arrival(isA("CSIStorageCapacity")),
  capacity: edit(isA("CSIStorageCapacity"), patch({ capacity: "3Gi" }), patch({ maximumVolumeSize: "2Gi" })),
  capacityIgnored: edit(isA("CSIDriver"), patch({ spec: { storageCapacity: false } })),
  volumeLimit: edit(
    isA("CSINode"),
    ...CSI_DRIVERS.map(
      (name) => (_ref: ObjectRef, node: ManifestSpec) =>
        applying(overlay(node, { spec: { drivers: [{ name, allocatable: { count: 3 } }] } })),
    ),
  ),
};

type EditName = keyof typeof EDITS;

/** Some aspects of scheduling, and the changes that may help a pod which waits because of them. */
type Situation = readonly [aspects: readonly Aspect[], ...remedies: EditName[]];

const usual = (...names: string[]) => names.map((name) => ASPECTS[name]!);

const AMONG_PODS = ["podGone", "podLabels", "ownLabels", "zone", "emptyNode"] as const;
const FOR_ROOM = ["podGone", "podRequests", "ownRequests", "allocatable", "emptyNode"] as const;
const FOR_CLAIMS = ["newClaim", "newVolume", "volume", "zone", "emptyNode"] as const;

/** Pods of equal priority and without nominations preempt nobody, and so wait for an event. */
const NO_PREEMPTION: Aspect = { pod: oneOf({ spec: { priority: 0 } }), waitingPod: oneOf({ status: null }) };

// Spread constraints do not meet preemption, because its victims terminate (preemption-counts-terminating-pods).
const situation = weighted<Situation>(
  [2, [[OBSTACLES.cordons], "cordon", "cordonToleration", "cordonToleration", "emptyNode"]],
  [1, [[OBSTACLES.gates], "gates"]],
  [2, [[OBSTACLES.taints], "taints", "toleration", "emptyNode"]],
  [1, [[OBSTACLES.nodeSelector], "size", "emptyNode", "nodeReplaced"]],
  [1, [[OBSTACLES.ports], "podGone", "waitingPodGone", "emptyNode"]],
  [2, [[OBSTACLES.cpu], ...FOR_ROOM]],
  [2, [[OBSTACLES.memory], ...FOR_ROOM]],
  [2, [[OBSTACLES.affinity], "podLabels", "ownLabels", "wantedPod", "zone"]],
  [2, [[OBSTACLES.ownAntiAffinity], ...AMONG_PODS]],
  [2, [[OBSTACLES.othersAntiAffinity], "podGone", "ownLabels"]],
  [2, [[OBSTACLES.missingDomains, NO_PREEMPTION], ...AMONG_PODS]],
  [2, [[OBSTACLES.unusableDomains, NO_PREEMPTION], "taints", "toleration", "nodeGone", "newPod", "podGone"]],
  [3, [[...usual("boundClaims"), OBSTACLES.boundClaims], ...FOR_CLAIMS, "podGone"]],
  [
    3,
    [
      [...usual("delayedClaims"), OBSTACLES.delayedClaims],
      ...FOR_CLAIMS,
      "newClass",
      "claim",
      "claimBound",
      "claimBound",
    ],
  ],
  [2, [[...usual("boundClaims"), OBSTACLES.boundClaims, OBSTACLES.volumeLimits], "podGone", "volumeLimit"]],
  [1, [[PROVISIONED_CLAIMS, OBSTACLES.delayedClaims], "capacity", "capacity", "newCapacity", "capacityIgnored"]],
  [
    1,
    [
      [PROVISIONED_CLAIMS, OBSTACLES.delayedClaims, OBSTACLES.volumeLimits, LEFTOVER_ATTACHMENT],
      "detachment",
      "volumeLimit",
    ],
  ],
  [1, [usual("disks", "ports"), "podGone", "emptyNode"]],
  [1, [usual("taints", "nodeAffinity"), "taints", "toleration", "zone", "size", "newNode"]],
  [1, [usual("resources", "devices", "podResources"), ...FOR_ROOM, "waitingPodGone"]],
  [1, [usual("podAffinity", "podAntiAffinity", "namespaces"), ...AMONG_PODS, "newPod", "newWaitingPod"]],
  [1, [[...usual("spread", "taints"), NO_PREEMPTION], ...AMONG_PODS, "taints", "newPod", "nodeGone"]],
);

/** Generates the time of a change: during the first attempts, during a backoff, or when only an event can help. */
const changeTime = weighted([1, 5], [1, 9], [1, 300], [3, 1200], [2, 1201], [4, LAST_CHANGE_MS]);

function refOf({ apiVersion, kind, metadata }: KubeObject): ObjectRef {
  const { name, namespaced } = resourceOfKind(apiVersion, kind);
  return objectRef(name, namespaced ? (metadata.namespace ?? "default") : "", metadata.name);
}

/** Applies each edit to another object, so that it can rely on the first state of that object. */
function inputsOf(all: readonly ManifestSpec[], edits: readonly (readonly [number, Edit, number])[]): Inputs {
  const changed = new Set<ManifestSpec>();
  const missing = new Set<ManifestSpec>();
  const actions = edits.flatMap(([atMs, { appliesTo, action, creates }, position]) => {
    const candidates = all.filter((one) => !changed.has(one) && appliesTo(asKubeObject(one)));
    const object = candidates[position % candidates.length];
    if (object === undefined) return [];
    const isSubject = (one: ManifestSpec) => one !== object && !missing.has(one) && isWaiting(asKubeObject(one));
    if (creates && !all.some(isSubject)) return [];
    changed.add(object);
    if (creates) missing.add(object);
    return [[atMs, action(refOf(asKubeObject(object)), object as never)] as const];
  });
  const system = all.some(({ kind }) => kind === "CSINode" || kind === "CSIDriver") && { config: WITH_CSI };
  return { objects: all.filter((one) => !missing.has(one)), workload: inOrder(actions), ...(system && { system }) };
}

const WITH_CSI = overlay(scenarioWith({}).system.config, { scheduler: { csi: true } });

/** Pods without a grace period are gone as soon as they are preempted. */
const NO_GRACE: Aspect = { pod: oneOf({ spec: { terminationGracePeriodSeconds: 0 } }) };

const anyEdit = fc.oneof(...Object.values(EDITS));

/** The scheduler on the storing API, so that it sees its own writes and later changes. */
export const SCHEDULING_QUEUE: Component = {
  weight: 1,
  subject: { name: "a Pod that waits for a node", is: isWaiting },
  properties: [
    ...SCHEDULER.properties,
    ...[
      "helpful-events-requeue",
      "waiting-pods-fit-nowhere",
      "cache-is-what-is-bound",
      "snapshots-are-fresh",
      "bound-pods-passed-filters",
      "nominations-follow-statuses",
      "victims-go-first",
      "retries-back-off",
      "retries-are-on-time",
      "waits-end",
      "no-pod-is-lost",
      "volume-has-one-claim",
    ].map((name) => `scheduler/${name}`),
  ],
  durationMs: 8100,
  inputs: fc
    .tuple(situation, weighted([4, [NO_PREEMPTION]], [1, []], [1, [NO_GRACE]]), weighted([3, 1], [3, 2], [1, 3]))
    .chain(([[own, ...remedies], priorities, nodes]) => {
      const remedy = fc.oneof(...remedies.map((name) => EDITS[name]));
      const change = fc.oneof({ weight: 5, arbitrary: remedy }, { weight: 1, arbitrary: anyEdit });
      return fc.tuple(
        clusterWith([...own, ...priorities], nodes, { crowdedOneIn: 8, waitingMax: 3 }),
        listOf(fc.tuple(changeTime, change, fc.nat(5)), 1, 3),
        weighted([15, false], [1, true]),
      );
    })
    // The first object is the namespace `default`.
    .map(([objects, edits, refusesBindings]) =>
      inputsOf(
        objects.map((one, i) => (refusesBindings && i === 0 ? overlay(one, TERMINATING_NAMESPACE) : one)),
        edits,
      ),
    ),
};
