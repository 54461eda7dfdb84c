import { isObject } from "../../../../models/kernel/index.ts";
import { deepEqual } from "../../../../models/machinery/equality.ts";
import type { PersistentVolume } from "../../../../models/machinery/kinds/index.ts";
import {
  type Rename,
  renameBy,
  simplerConfigs,
  withOneDefault,
  withRenamed,
} from "../../../engine/generators/simplify.ts";
import { type ClusterOperation, OperationSchema } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { type ClusterSpec, clusterWith, type ImageSpec, type ManifestSpec } from "../../cluster/scenario/schema.ts";
import { type ClusterSettings, settingsWith } from "../../cluster/scenario/settings.ts";
import { processIdsOf, type Topology, topologyOf } from "../../cluster/system/process-ids.ts";
import { REAL_TIMINGS, SHORT_TIMINGS } from "./timings.ts";

/**
 * Yields simpler scenarios for shrinking, large changes first: fewer hosts, fewer objects, settings at their defaults.
 */
export function* simplerScenarios(scenario: ClusterScenario): Iterable<ClusterScenario> {
  yield* fewerHosts(scenario);
  yield* fewerObjects(scenario);
  yield* defaultSettings(scenario);
  yield* defaultConfigs(scenario);
}

/**
 * Yields scenarios that take many of the steps of {@link simplerScenarios} at once: first with a single master and
 * node, then with the hosts as they are. Only the settings that turn a feature on are kept.
 */
export function* plainestClusters(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system, phases } = scenario;
  const { zones, runtime, liveRestore } = clusterWith({});
  const plain = { ...system, zones, runtime, liveRestore, images: usedImages(scenario) };
  const objects = system.objects.map((object) => [...fewerReplicas(object)][0] ?? object);
  const single = { masters: 1, etcd: "stacked", etcdMembers: 0, nodes: 1 } as const;
  yield withSystem(scenario, { ...plain, ...single, objects });
  yield withSystem(scenario, { ...plain, ...single, nodes: system.nodes });
  yield { ...scenario, system: plain };
  const real = settingsWith({ kubectl: { sessions: system.config.kubectl.sessions } });
  const withoutDurations = (_key: string, part: unknown) =>
    isObject(part)
      ? Object.fromEntries(Object.entries(part).filter(([key]) => !/(Ms|Us|Seconds)$|^ring/.test(key)))
      : part;
  for (const config of [real, settingsWith(JSON.parse(JSON.stringify(system.config, withoutDurations)))])
    if (differences(config, real) < differences(system.config, real))
      yield {
        ...scenario,
        system: { ...system, config },
        phases: { ...phases, settleMs: Math.max(phases.settleMs, REAL_TIMINGS.settleMs) },
      };
}

function usedImages({ system, workload }: ClusterScenario): readonly ImageSpec[] {
  const text = JSON.stringify([system.objects, workload]);
  return system.images.filter(({ image }) => text.includes(image.replace("*", "")));
}

function* fewerHosts(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system } = scenario;
  for (const masters of [1, 2].filter((fewer) => fewer < system.masters)) {
    const etcdMembers = Math.min(system.etcdMembers, masters);
    yield withSystem(scenario, { ...system, masters, etcdMembers });
  }
  if (system.etcd === "external") yield withSystem(scenario, { ...system, etcd: "stacked", etcdMembers: 0 });
  for (const nodes of [1, 2, 3, 5].filter((fewer) => fewer < system.nodes))
    yield withSystem(scenario, { ...system, nodes });
  for (let removed = system.nodes; removed >= 1 && system.nodes > 1; removed--) yield withoutNode(scenario, removed);
}

function* fewerObjects(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system } = scenario;
  const { objects, images } = system;
  for (const [i, object] of objects.entries())
    if (!isReferenced(object, scenario)) yield { ...scenario, system: { ...system, objects: objects.toSpliced(i, 1) } };
  for (const [i, object] of objects.entries())
    for (const simpler of fewerReplicas(object))
      yield { ...scenario, system: { ...system, objects: objects.with(i, simpler) } };
  const used = usedImages(scenario);
  if (used.length < images.length) yield { ...scenario, system: { ...system, images: used } };
  for (const [i, image] of images.entries())
    if (!(used.includes(image) && exitsByItself(image)))
      yield { ...scenario, system: { ...system, images: images.toSpliced(i, 1) } };
}

/**
 * Whether the program of an image exits by itself. Shrinking must keep such images: without one, a Job or an init
 * container would run forever, and the same property might fail for that unrelated reason.
 */
function exitsByItself({ exitsAfterMs, exitsTimes }: ImageSpec): boolean {
  return exitsAfterMs > 0 && exitsTimes === 0;
}

/**
 * Whether another object refers to this class, claim or volume. Shrinking must keep such objects: the referring object
 * would otherwise be rejected or wait forever, and the same property might fail for that unrelated reason.
 */
export function isReferenced(object: ManifestSpec, { system, workload }: ClusterScenario): boolean {
  const reference = referenceTo(object);
  if (reference === null) return false;
  // A volume or a class that names a class does not wait for it.
  const referrers = system.objects.filter(({ kind }) => kind !== "PersistentVolume" && kind !== "StorageClass");
  return JSON.stringify([referrers, workload]).includes(reference);
}

/**
 * Returns the JSON fragment, such as `"priorityClassName":"high"`, whose presence in another object shows that it needs
 * this class, claim or volume. Returns null for other kinds.
 */
function referenceTo(object: ManifestSpec): string | null {
  const { kind, metadata, spec } = object as unknown as PersistentVolume;
  const referrer = REFERRING_FIELDS.get(kind);
  if (referrer === undefined) return null;
  const name = kind === "PersistentVolume" ? (spec?.storageClassName ?? "") : metadata.name;
  return `"${referrer}":${JSON.stringify(name)}`;
}

/** The field by which another object needs one of each kind. A claim needs the volumes of its class. */
const REFERRING_FIELDS = new Map([
  ["PriorityClass", "priorityClassName"],
  ["StorageClass", "storageClassName"],
  ["PersistentVolumeClaim", "claimName"],
  ["PersistentVolume", "storageClassName"],
]);

function* fewerReplicas(object: ManifestSpec): Iterable<ManifestSpec> {
  const spec = object["spec"] as Readonly<Record<string, unknown>> | undefined;
  for (const field of ["replicas", "completions", "parallelism"]) {
    const count = spec?.[field];
    if (typeof count !== "number") continue;
    for (const fewer of [1, 2, count - 1])
      if (fewer >= 1 && fewer < count) yield { ...object, spec: { ...spec, [field]: fewer } };
  }
}

function* defaultSettings(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system } = scenario;
  const defaults = clusterWith({});
  for (const field of ["zones", "runtime", "liveRestore", "node", "nodeOverrides"] as const)
    if (!deepEqual(system[field], defaults[field]))
      yield { ...scenario, system: { ...system, [field]: defaults[field] } };
}

/**
 * Yields the scenario with simpler settings for shrinking: the default settings, then those with short timings, and
 * then with single fields reset to one of the two.
 */
function* defaultConfigs(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system, phases } = scenario;
  const sessions = Math.max(4, ...scenario.workload.map(({ session = 0 }) => session + 1));
  const { config } = system;
  const withConfig = (simpler: ClusterSettings, settleMs: number): ClusterScenario[] => {
    const next = {
      ...simpler,
      kubectl: { ...simpler.kubectl, sessions: Math.max(sessions, simpler.kubectl.sessions) },
    };
    if (deepEqual(next, config)) return [];
    return [{ ...scenario, system: { ...system, config: next }, phases: { ...phases, settleMs } }];
  };
  const real = settingsWith({});
  const short = settingsWith(SHORT_TIMINGS.config);
  // Shrink towards the nearer of the real and the short settings, so that no shrinking step undoes another.
  const isShort = differences(config, short) < differences(config, real);
  // With real timings, a cluster needs longer to settle.
  yield* withConfig(real, Math.max(phases.settleMs, isShort ? REAL_TIMINGS.settleMs : 0));
  if (isShort) yield* withConfig(short, phases.settleMs);
  for (const simpler of withFieldOf(config, isShort ? short : real)) yield* withConfig(simpler, phases.settleMs);
}

/** Yields variants of `config` in which one section or one field is replaced by its value in `base`. */
function* withFieldOf(config: ClusterSettings, base: ClusterSettings): Iterable<ClusterSettings> {
  for (const part of Object.keys(config) as (keyof ClusterSettings)[])
    for (const simpler of simplerConfigs<Part>(config[part], base[part], coupledFieldsOf(part))) {
      const changed = { ...config, [part]: simpler };
      if (deepEqual(heartbeatsOf(changed), heartbeatsOf(config))) yield changed;
    }
}

type Part = Readonly<Record<string, unknown>>;

/**
 * Returns the node heartbeat settings, which shrinking must not change separately: a node that renews its lease less
 * often than the controller expects is marked as lost again and again.
 */
function heartbeatsOf({ kubelet, controllers }: ClusterSettings): unknown {
  return [kubelet.leaseRenewMs, controllers["node-lifecycle"]];
}

/** The number of fields in which `config` differs from `base`. */
function differences(config: ClusterSettings, base: ClusterSettings): number {
  const differing = (own: Part, other: Part) => Object.keys(own).filter((key) => !deepEqual(own[key], other[key]));
  return (Object.keys(config) as (keyof ClusterSettings)[]).flatMap((part) => differing(config[part], base[part]))
    .length;
}

/**
 * Returns a pattern for the fields of this section that shrinking must change together, because their values depend on
 * each other.
 */
function coupledFieldsOf(part: keyof ClusterSettings): RegExp {
  return part === "election" || part === "store" ? /Ms$/ : /^$/;
}

/**
 * Yields simpler operations for shrinking: with one option reset to its default or removed, or with one object fewer.
 */
export function* simplerOperations(operation: ClusterOperation): Iterable<ClusterOperation> {
  yield* withOneDefault(OperationSchema, operation);
  if (!("objects" in operation)) return;
  for (const [i] of operation.objects.entries())
    yield { ...operation, objects: operation.objects.toSpliced(i, 1) } as ClusterOperation;
}

/**
 * Returns the scenario with its cluster replaced by `system`, for shrinking. Faults and operations that name a process
 * or host that no longer exists are dropped.
 */
function withSystem(scenario: ClusterScenario, system: ClusterSpec): ClusterScenario {
  const before = topologyOf(scenario.system);
  const after = new Set(namesOf(topologyOf(system)));
  const table = new Map(namesOf(before).map((name) => [name, after.has(name) ? name : null]));
  return renamed(
    { ...scenario, system: { ...system, nodeOverrides: system.nodeOverrides.filter(({ name }) => after.has(name)) } },
    renameBy(table),
  );
}

/** Removes one node, and renumbers those after it. */
function withoutNode(scenario: ClusterScenario, removed: number): ClusterScenario {
  const { system } = scenario;
  const table = new Map<string, string | null>();
  for (const prefix of ["node-", "kubelet-", "runtime-", "proxy-", "client-"]) {
    table.set(`${prefix}${removed}`, null);
    for (let i = removed + 1; i <= system.nodes; i++) table.set(`${prefix}${i}`, `${prefix}${i - 1}`);
  }
  const rename = renameBy(table);
  const nodeOverrides = system.nodeOverrides.flatMap((own) => {
    const name = rename(own.name);
    return name === null ? [] : [{ ...own, name }];
  });
  return renamed({ ...scenario, system: { ...system, nodes: system.nodes - 1, nodeOverrides } }, rename);
}

function renamed(scenario: ClusterScenario, rename: Rename): ClusterScenario {
  const workload: ClusterOperation[] = [];
  for (const operation of scenario.workload) {
    const node = "node" in operation ? rename(operation.node) : "";
    const process = operation.on?.process === undefined ? undefined : rename(operation.on.process);
    if (node === null || process === null) continue;
    const point = process !== undefined && { on: { ...operation.on!, process } };
    workload.push({ ...operation, ...("node" in operation && { node }), ...point } as ClusterOperation);
  }
  // Only an operation's `node` and point are renamed: fields in manifests may have the same names, but never name a process.
  return { ...withRenamed({ ...scenario, workload: [] }, rename), workload };
}

function namesOf(topology: Topology): readonly string[] {
  return [...processIdsOf(topology), ...topology.masters, ...topology.nodes, ...topology.memberHosts];
}
