import type { Cache } from "../../../models/apiserver/types.ts";
import { mapEntries } from "../../../models/kernel/index.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../models/machinery/meta.ts";
import { wallOf } from "../../../models/machinery/time.ts";
import type { Recording } from "../../runner/web/recording.ts";
import { tableOf } from "../cluster/http/tables/index.ts";
import { redactingReplacer } from "../cluster/scenario/secrets.ts";
import { WORKLOAD_KINDS, type WorkloadKind } from "../cluster/scenario/workload-plan.ts";
import { cachedObjects } from "../cluster/system/objects.ts";
import { processesAt } from "./cluster.ts";

/** An object in a tree of owners. */
export interface ObjectLine {
  /** The object, with its values redacted if it is a Secret. */
  readonly object: KubeObject;
  /** The object's depth in the tree: the number of owners above it. */
  readonly depth: number;
  /**
   * Whether the text for which the objects are listed, such as the selected trace line, mentions this object. Other
   * objects are listed because they are related to a mentioned one.
   */
  readonly isNamed: boolean;
  /** The columns of `kubectl get`, without name and age. */
  readonly figures: readonly (readonly [column: string, value: string])[];
}

/**
 * Kinds whose objects often share their name with something else, such as a node's Lease. A text counts as mentioning
 * such an object only if it also contains the kind.
 */
const NAMED_AFTER_OTHERS: readonly string[] = ["Lease", "CSINode", "Namespace", "ServiceAccount", "Event"];

const OBJECTS_MAX = 40;

/**
 * Returns the objects that a text names, as stored in the API after an event, together with their owners and the
 * workloads that those owners own. If the text names no object, returns all workloads.
 */
export function objectsNamedIn(text: string, recording: Recording, event: number): readonly ObjectLine[] {
  const all = objectsAt(recording, event);
  const words = new Set(text.split(/[^\w./-]+/).map((word) => word.replace(/\.$/, "")));
  const named = new Set(all.filter((object) => isNamed(object, words)));
  const byUid = new Map(all.map((object) => [object.metadata.uid, object]));
  const ownerOf = (object: KubeObject) => byUid.get(controllerOf(object)?.uid ?? "");
  // Owner references may form a circle.
  const ownersOf = (object: KubeObject, below: readonly KubeObject[] = []): readonly KubeObject[] => {
    const owner = ownerOf(object);
    return owner === undefined || owner === object || below.includes(owner)
      ? [object]
      : [...ownersOf(owner, [...below, object]), object];
  };
  const chains = [...named].map((object) => ownersOf(object));
  const needed = new Set(chains.flat());
  const roots = new Set(chains.map(([root]) => root));
  const pathOf = (chain: readonly KubeObject[]) =>
    [roots.has(chain[0]) ? 0 : 1, ...chain.map(({ kind, metadata }) => `${kind} ${metadata.name}`)].join("\0");
  return all
    .filter((object) => needed.has(object) || WORKLOAD_KINDS.includes(object.kind as WorkloadKind))
    .map((object) => ownersOf(object))
    .filter(([root]) => named.size === 0 || roots.has(root))
    .sort((a, b) => (pathOf(a) < pathOf(b) ? -1 : 1))
    .slice(0, OBJECTS_MAX)
    .map((chain) => {
      const object = JSON.parse(JSON.stringify(chain.at(-1), redactingReplacer)) as KubeObject;
      return { object, depth: chain.length - 1, isNamed: named.has(chain.at(-1)!), figures: figuresOf(object) };
    });
}

/** Whether the API has any object at some time. The stub in a run of the scheduler alone never has. */
export function hasObjects({ states }: Recording): boolean {
  const isFilled = (state: unknown) => cachesOf(state).some(({ objects }) => objects.size > 0);
  return [...states.values()].some((snapshots) => snapshots.some(({ state }) => isFilled(state)));
}

/** Returns the caches of an API server, or of the store member that is the whole API of a component run. */
function cachesOf(state: unknown): readonly Cache[] {
  const { kind, caches = [] } = (state ?? {}) as { readonly kind?: string; readonly caches?: readonly Cache[] };
  return kind === "apiServer" || kind === "member" ? caches : [];
}

function objectsAt(recording: Recording, event: number): readonly KubeObject[] {
  const processes = processesAt(recording, event);
  const caches = processes.flatMap(({ state }) => cachesOf(state));
  if (!processes.some(({ state }) => state?.kind === "apiServer"))
    return caches.flatMap(({ objects }) => mapEntries(objects).map(([, object]) => object));
  const resources = new Set(caches.flatMap(({ resource, objects }) => (objects.size > 0 ? [resource] : [])));
  return [...resources].flatMap((resource) => cachedObjects(processes, resource));
}

function isNamed({ kind, metadata: { name, namespace } }: KubeObject, words: ReadonlySet<string>): boolean {
  if (NAMED_AFTER_OTHERS.includes(kind) && !words.has(kind)) return false;
  // A name such as `a` or `web` may be an ordinary word.
  return words.has(`${namespace}/${name}`) || (words.has(name) && (words.has(kind) || /[-\d]/.test(name)));
}

function figuresOf(object: KubeObject): ObjectLine["figures"] {
  const { apiVersion, kind, metadata } = object;
  const wallUs = wallOf(metadata.creationTimestamp ?? "");
  const { columnDefinitions, rows } = tableOf([object], { apiVersion, kind, wallUs, includeObject: "None" });
  return (columnDefinitions ?? []).flatMap(({ name, priority }, i) => {
    const value = String(rows[0]?.cells[i] ?? "");
    // Omit the time columns, because their values depend on when they are requested.
    const isTime = /^(Age|Created At|Duration|Last S\w+)$/.test(name);
    const isEmpty = value === "" || value === "<none>";
    return name === "Name" || priority > 0 || isTime || isEmpty
      ? []
      : [[name.toLowerCase(), value.replace(/ \(.* ago\)$/, "")] as const];
  });
}
