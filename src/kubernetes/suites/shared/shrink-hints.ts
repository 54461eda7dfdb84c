/** The parts of a cluster's scenario that shrinking removes: objects, containers, fields and idle traffic. */
import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { RemovableParts, ShrinkHints } from "../../../engine/harness/suite/shrink-hooks.ts";
import { refusalOf } from "../../cluster/manifests/index.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { isReferenced, plainestClusters } from "./simplify.ts";

export const CLUSTER_SHRINK_HINTS: ShrinkHints<ClusterScenario> = {
  focus,
  plainer,
  objects: removableObjects,
  details: [(scenario) => removableFields(scenario, "containers"), (scenario) => removableFields(scenario, "fields")],
  quieter,
};

function objectsOf(operation: ClusterOperation): readonly ManifestSpec[] {
  if ("objects" in operation) return operation.objects;
  return "object" in operation && operation.object ? [operation.object] : [];
}

function allObjectsOf({ system, workload }: ClusterScenario): readonly ManifestSpec[] {
  return [...system.objects, ...workload.flatMap(objectsOf)];
}

/**
 * Replaces each object in the scenario, and drops those for which `edit` returns null. An operation goes with its last
 * object.
 */
function withObjects(scenario: ClusterScenario, edit: (object: ManifestSpec) => ManifestSpec | null): ClusterScenario {
  const edited = (objects: readonly ManifestSpec[]) => objects.map(edit).filter((object) => object !== null);
  const workload = scenario.workload.flatMap((operation): ClusterOperation[] => {
    const before = objectsOf(operation);
    const after = edited(before);
    if (before.every((object, i) => object === after[i])) return [operation];
    if (after.length === 0) return [];
    return [
      { ...operation, ...("objects" in operation ? { objects: after } : { object: after[0]! }) } as ClusterOperation,
    ];
  });
  return { ...scenario, system: { ...scenario.system, objects: edited(scenario.system.objects) }, workload };
}

function nameOf(object: ManifestSpec): string {
  return String((object as unknown as KubeObject).metadata?.name);
}

function runsPods(object: ManifestSpec): boolean {
  return JSON.stringify(object).includes('"containers":');
}

/** Returns a test of whether a text names an object. A pod or a ReplicaSet names its owner within its own name. */
function namedIn(text: string): (name: string) => boolean {
  const words = [...new Set(text.split(/[^\w.-]+/))].map((word) => `-${word.replace(/\.$/, "")}-`);
  return (name) => words.some((word) => word.includes(`-${name.replace(/-?\*$/, "")}-`));
}

/** The text values in an object, without the names of its fields. */
function valuesOf(part: unknown): string {
  return typeof part === "object" && part !== null ? Object.values(part).map(valuesOf).join(" ") : String(part);
}

/**
 * Yields the scenario with only the operations and workloads that a violation names, without and with faults. Objects
 * without pods stay, because they cost little.
 */
function* focus(scenario: ClusterScenario, text: string): Iterable<ClusterScenario> {
  const isNamed = namedIn(text);
  const named = allObjectsOf(scenario).map(nameOf).filter(isNamed);
  const isRelated = (name: string) => isNamed(name) || named.some((owner) => name.startsWith(`${owner}-`));
  const isAboutRelated = (operation: ClusterOperation) =>
    [...objectsOf(operation).map(nameOf), ...("name" in operation ? [operation.name ?? ""] : [])].some(isRelated);
  const withoutOthers = withObjects(scenario, (object) =>
    runsPods(object) && !isRelated(nameOf(object)) ? null : object,
  );
  const narrow = { ...withoutOthers, workload: withoutOthers.workload.filter(isAboutRelated) };
  const calm = (one: ClusterScenario) => ({ ...one, faults: [], phases: { ...one.phases, stayDown: [] } });
  yield* [calm(narrow), narrow, calm(withoutOthers), withoutOthers, calm(scenario)];
}

/** Yields the scenario with only the objects that matter by their names, and with the smallest and plainest cluster. */
function* plainer(scenario: ClusterScenario, text: string): Iterable<ClusterScenario> {
  const all = allObjectsOf(scenario);
  const isNamed = namedIn(`${text} ${valuesOf(scenario.workload)}`);
  const named = all.filter((object) => isNamed(nameOf(object)));
  const isReferred = namedIn(valuesOf(named));
  const refers = (object: ManifestSpec) => named.map(nameOf).some(namedIn(valuesOf({ ...object, metadata: null })));
  const only = (isKept: (object: ManifestSpec) => boolean) => {
    const { parts, keep } = removableObjects(scenario);
    return keep(parts.filter(isKept))!;
  };
  yield only((object) => named.includes(object));
  yield only(
    (object) => isReferred(nameOf(object)) || refers(object) || NAMESPACE_RULES.includes(String(object["kind"])),
  );
  yield* plainestClusters(scenario);
}

/** The kinds whose objects affect others without naming them. */
const NAMESPACE_RULES = ["LimitRange", "ResourceQuota"];

/** The initial objects, and those of operations that have several. An object stays while another one refers to it. */
function removableObjects(scenario: ClusterScenario): RemovableParts<ClusterScenario, ManifestSpec> {
  const shared = scenario.workload.map(objectsOf).filter((objects) => objects.length > 1);
  const parts = [...new Set([...scenario.system.objects, ...shared.flat()])];
  return {
    parts,
    keep(kept) {
      const without = (gone: readonly ManifestSpec[]) =>
        withObjects(scenario, (one) => (gone.includes(one) ? null : one));
      let gone = parts.filter((object) => !kept.includes(object));
      for (let count = -1; count !== gone.length;) {
        const rest = without(gone);
        count = gone.length;
        gone = gone.filter((object) => !isReferenced(object, rest));
      }
      return without(gone);
    },
  };
}

/** A field or an item of a list, in one object. */
interface Field {
  readonly object: ManifestSpec;
  readonly path: readonly string[];
  readonly isContainer: boolean;
}

/** The fields whose own fields may go one by one. Any other field, such as a probe, goes as a whole. */
const NESTED = /^(metadata|spec|template|jobTemplate|containers|initContainers|resources)$/;
/** The fields that identify an object, or tie it to its pods. */
const KEPT = /^(apiVersion|kind|name|namespace|image|selector|labels)$/;

function* fieldsOf(object: ManifestSpec, value: object, path: readonly string[]): Iterable<Field> {
  for (const [key, part] of Object.entries(value)) {
    const field = { object, path: [...path, key], isContainer: Array.isArray(value) };
    const isNested = NESTED.test(key) && (isObject(part) || (Array.isArray(part) && /ontainers$/.test(key)));
    if (field.isContainer || (!isNested && !KEPT.test(key))) yield field;
    if (field.isContainer ? isObject(part) : isNested) yield* fieldsOf(object, part, field.path);
  }
}

/** Returns a value without the parts at these paths. A list or an object that loses its last part goes too. */
function withoutPaths(value: unknown, paths: readonly (readonly string[])[]): unknown {
  if (paths.length === 0) return value;
  if (paths.some(({ length }) => length === 0)) return undefined;
  const below = (key: string) => paths.filter(([first]) => first === key).map((path) => path.slice(1));
  const entries = Object.entries(value as object)
    .map(([key, part]) => [key, withoutPaths(part, below(key))] as const)
    .filter(([, part]) => part !== undefined);
  if (entries.length === 0) return undefined;
  return Array.isArray(value) ? entries.map(([, part]) => part) : Object.fromEntries(entries);
}

function withoutFields(object: ManifestSpec, fields: readonly Field[]): ManifestSpec {
  const paths = fields.map(({ path }) => path);
  return withoutPaths(object, paths) as ManifestSpec;
}

/** Whether the API server accepts an object. Objects that it cannot judge, such as incomplete ones, count as refused. */
function isValid(object: unknown): boolean {
  try {
    return refusalOf(object as KubeObject) === null;
  } catch {
    return false;
  }
}

/** The containers or the other fields of all objects. A valid object stays valid. */
function removableFields(
  scenario: ClusterScenario,
  what: "containers" | "fields",
): RemovableParts<ClusterScenario, Field> {
  const objects = [...new Set(allObjectsOf(scenario))];
  const valid = new Set(objects.filter(isValid));
  const mayGo = (object: ManifestSpec, fields: readonly Field[]) =>
    !valid.has(object) || isValid(withoutFields(object, fields));
  const parts = objects
    .flatMap((object) => [...fieldsOf(object, object, [])])
    .filter((field) => field.isContainer === (what === "containers") && mayGo(field.object, [field]));
  return {
    parts,
    keep(kept) {
      const gone = parts.filter((field) => !kept.includes(field));
      const goneOf = (object: ManifestSpec) => gone.filter((field) => field.object === object);
      if (!objects.every((object) => goneOf(object).length === 0 || mayGo(object, goneOf(object)))) return null;
      return withObjects(scenario, (object) => withoutFields(object, goneOf(object)));
    },
  };
}

/**
 * Yields the scenario with rare heartbeats, renewals and pings. A sole master has no peer that could miss them, and
 * without faults nothing waits for them to time out.
 */
function* quieter(scenario: ClusterScenario): Iterable<ClusterScenario> {
  const { system, faults } = scenario;
  const { masters, members } = topologyOf(system);
  if (masters.length > 1 || members.length > 1) return;
  const { config } = system;
  const store = { ...config.store, heartbeatIntervalMs: 9000, electionTimeoutMs: 10_000, electionTimeoutMaxMs: 12_000 };
  const election = { leaseDurationMs: 90_000, renewDeadlineMs: 60_000, retryPeriodMs: 30_000 };
  const client = { ...config.client, pingAfterMs: 300_000 };
  for (const changes of [...(faults.length === 0 ? [{ store, election, client }] : []), { store }])
    yield { ...scenario, system: { ...system, config: { ...config, ...changes } } };
}
