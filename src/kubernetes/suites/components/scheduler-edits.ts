/** The changes of a small cluster while the scheduler runs. */
import type { KubeObject, Node, PersistentVolumeClaim, Pod } from "../../../../models/machinery/kinds/index.ts";
import * as keys from "../../../../models/machinery/well-known.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { nodeRef, type ObjectRef, refOf } from "../shared/episode.ts";
import {
  type Action,
  applying,
  barePod,
  deleting,
  inARow,
  patching,
  reporting,
} from "../shared/features/lifecycle/actions.ts";
import { overlay } from "../shared/overlay.ts";
import { inOrder } from "./changes.ts";
import { type Inputs, oneOf } from "./component.ts";
import { endingResize, reportsResources } from "./resizes.ts";
import { type Aspect, NODE, NODE_CONDITIONS } from "./scheduler.ts";
import { NEW_LABELS } from "./scheduler-obstacles.ts";
import { CSI_DRIVERS } from "./scheduler-volumes.ts";

/** A change of one object. */
export interface Edit {
  readonly appliesTo: (object: KubeObject) => boolean;
  readonly action: (ref: ObjectRef, object: never) => Action;
  /** Whether the object is missing at the start of the run. */
  readonly creates?: true;
}

export const isWaiting = (object: KubeObject) => object.kind === "Pod" && (object as Pod).spec.nodeName === undefined;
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
    return patching(ref, part, { type: "strategic", subresource: "resize" });
  };

const RESIZES = [{ cpu: "10m" }, { memory: "8Mi" }, { cpu: "10m", memory: "8Mi" }, { cpu: "1" }].map(resize);

/** Creates an object, and then gives it the status or the taints that the API server has replaced. */
function create(ref: ObjectRef, object: ManifestSpec): Action {
  const { kind, status } = object as { readonly kind?: string; readonly status?: object };
  if (kind === "Pod") {
    const spec = { ...OF_ADMISSION, priorityClassName: priorityClassOf(object)?.metadata.name ?? null };
    return applying(overlay(object, { metadata: NOT_DELETED, spec, status: null }));
  }
  const taints = (object as unknown as Node).spec?.taints ?? null;
  const then = kind === "Node" ? patching(ref, { spec: { taints } }) : status && reporting(ref, status);
  return then ? inARow(applying(object), then) : applying(object);
}

/** Returns the class from which a pod gets its priority when it is created, or undefined if it needs none. */
function priorityClassOf(object: ManifestSpec) {
  const value = (object as unknown as Partial<Pod>).spec?.priority;
  if (!value) return undefined;
  return { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name: `priority-${value}` }, value };
}

function addNode(zone: string): Action {
  const name = `node-in-${zone}`;
  const labels = { [keys.HOSTNAME_LABEL]: name, [keys.ZONE_LABEL]: zone, size: "2" };
  return create(nodeRef(name), { ...NODE, metadata: { name, labels } });
}

const NOT_DELETED = { deletionTimestamp: null, deletionGracePeriodSeconds: null };

/** The fields of a pod that only admission may set. */
const OF_ADMISSION = { priority: null, preemptionPolicy: null, overhead: null };

const arrival = (appliesTo: Edit["appliesTo"]) => fc.constant<Edit>({ appliesTo, action: create, creates: true });

export const EDITS = {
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
  // The pod may have been bound or preempted by then. No kubelet completes a graceful deletion.
  anyPodGone: edit(isA("Pod"), (ref) => deleting(ref, { gracePeriodSeconds: 0 })),
  newWaitingPod: arrival(isWaiting),
  podLabels: edit(isRunning, ...POD_LABELS),
  podRequests: edit((object) => isRunning(object) && hasRequests(object), ...RESIZES),
  resizeEnds: edit((object) => isRunning(object) && reportsResources(object as Pod), endingResize),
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
  condition: edit(isNode, ...NODE_CONDITIONS.map(report)),
  nodeReplaced: edit(isNode, (ref, node: ManifestSpec) => inARow(deleting(ref), create(ref, node))),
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

/** An edit with its time, and a number that selects one of the objects to which it applies. */
export type TimedEdit = readonly [atMs: number, edit: Edit, position: number];

/**
 * Returns the inputs in which these edits change a cluster. Each edit gets another object, so that it can rely on the
 * first state of that object.
 *
 * @param mayRepeat lets later edits change an object again. The API may then refuse them.
 */
export function inputsOf(all: readonly ManifestSpec[], edits: readonly TimedEdit[], mayRepeat = false): Inputs {
  const changed = new Set<ManifestSpec>();
  const missing = new Set<ManifestSpec>();
  const actions = edits.flatMap(([atMs, { appliesTo, action, creates }, position]) => {
    const isFree = (one: ManifestSpec) => !changed.has(one) || (mayRepeat && !creates);
    const candidates = all.filter((one) => isFree(one) && appliesTo(asKubeObject(one)));
    const object = candidates[position % candidates.length];
    if (object === undefined) return [];
    const isSubject = (one: ManifestSpec) => one !== object && !missing.has(one) && isWaiting(asKubeObject(one));
    if (creates && !all.some(isSubject)) return [];
    changed.add(object);
    if (creates) missing.add(object);
    return [[atMs, action(refOf(object), object as never)] as const];
  });
  const classes = new Map([...missing].flatMap((one) => priorityClassOf(one) ?? []).map((one) => [one.value, one]));
  const objects = [...all.filter((one) => !missing.has(one)), ...classes.values()];
  return { objects, workload: inOrder(actions) };
}

/** Pods without a grace period are gone as soon as they are preempted. */
export const NO_GRACE: Aspect = { pod: oneOf({ spec: { terminationGracePeriodSeconds: 0 } }) };

export const anyEdit = fc.oneof(...Object.values(EDITS));
