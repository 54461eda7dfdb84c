/**
 * The repair loop of an API server compares a range with the services, and corrects the range (kubernetes
 * pkg/registry/core/service/ipallocator/controller/repair.go, portallocator/controller/repair.go).
 */
import { emptyOrderedMap, type Micros, mapGet, mapSet, type OrderedMap } from "../../kernel/index.ts";
import type { Service } from "../../machinery/kinds/index.ts";
import type { Key, Revision } from "../../store/types.ts";
import { type Answer, RANGE_KEYS } from "./job.ts";
import type { RangeName } from "./plan.ts";
import { fromObject, give, isTaken, type Range, type RangeAllocation, take, takenIn, toObject } from "./range.ts";
import { heldIP, heldPorts } from "./service.ts";

/** The default interval of the repair loops (pkg/controlplane/instance.go). */
const REPAIR_INTERVAL_US: Micros = 180_000_000;

/**
 * The number of repair runs that must find an allocated address or port unused before it is freed. It is not freed at
 * once, because the service that allocated it may not be written yet (numRepairsBeforeLeakCleanup).
 */
const SIGHTINGS_MAX = 3;
/**
 * The maximum number of attempts that one run of the repair loop makes to write the corrected IP or port range
 * (retry.DefaultBackoff).
 */
const TRIES_MAX = 4;

/**
 * An inconsistency that the repair loop has found between the allocated cluster IPs or node ports and those that
 * services use. The reasons are those of the service's events.
 */
export interface Problem {
  readonly reason: "NotAllocated" | "AlreadyAllocated" | "OutOfRange" | "MayHaveLeaked" | "Leaked";
  readonly item: string;
  /** The service that uses the address or port, as `namespace/name`. Empty if no service uses it. */
  readonly service: string;
}

export interface Repaired {
  readonly range: Range;
  /** For each allocated item that no service uses, the number of further repair runs before it is freed. */
  readonly leaks: OrderedMap<number>;
  readonly problems: readonly Problem[];
}

/**
 * Rebuilds the allocations of a cluster IP or node port range from the existing services, and reports the
 * inconsistencies with the stored range (runOnce). Addresses and ports that no service uses stay allocated for a few
 * more repair runs.
 */
export function repaired(
  stored: Range,
  empty: Range,
  services: readonly Service[],
  leaks: OrderedMap<number>,
): Repaired {
  let rebuilt = empty;
  let rest = stored;
  const problems: Problem[] = [];
  for (const service of services)
    for (const item of itemsOf(service, empty)) {
      const name = `${service.metadata.namespace ?? ""}/${service.metadata.name}`;
      const got = take(rebuilt, item);
      if ("message" in got) {
        problems.push({ reason: got.kind === "taken" ? "AlreadyAllocated" : "OutOfRange", item, service: name });
        continue;
      }
      rebuilt = got;
      if (!isTaken(rest, item)) problems.push({ reason: "NotAllocated", item, service: name });
      rest = give(rest, item);
    }
  let seen: OrderedMap<number> = emptyOrderedMap();
  for (const item of takenIn(rest)) {
    const left = mapGet(leaks, item) ?? SIGHTINGS_MAX - 1;
    problems.push({ reason: left > 0 ? "MayHaveLeaked" : "Leaked", item, service: "" });
    if (left <= 0) continue;
    // A service that is not written yet may have taken the item (kubernetes#37488).
    rebuilt = take(rebuilt, item) as Range;
    seen = mapSet(seen, item, left - 1);
  }
  return { range: rebuilt, leaks: seen, problems };
}

function itemsOf(service: Service, { spec }: Range): readonly string[] {
  if (spec.kind === "ports") return heldPorts(service).map(String);
  const ip = heldIP(service);
  return ip === "" ? [] : [ip];
}

/**
 * The state, as plain data, of the periodic loop that corrects the stored allocations of cluster IPs or node ports to
 * match the existing services.
 */
export interface Repair {
  readonly name: RangeName;
  readonly leaks: OrderedMap<number>;
  readonly stage:
    | { readonly kind: "idle" }
    | { readonly kind: "reading"; readonly tries: number }
    | {
        readonly kind: "listing";
        readonly tries: number;
        readonly object: RangeAllocation | null;
        readonly revision: Revision;
      }
    | {
        readonly kind: "writing";
        readonly tries: number;
        readonly leaks: OrderedMap<number>;
        readonly problems: readonly Problem[];
      };
  /**
   * Whether the repair loop has succeeded since the server started. Until then, nothing can be allocated, and the loop
   * retries soon.
   */
  readonly hasRun: boolean;
  /** The time of the repair loop's next run, on the local monotonic clock. */
  readonly dueAt: Micros;
}

export type RepairMove =
  | { readonly kind: "read"; readonly key: Key }
  /** Lists all services in the store. */
  | { readonly kind: "list" }
  | { readonly kind: "write"; readonly key: Key; readonly revision: Revision; readonly object: RangeAllocation }
  | { readonly kind: "rest"; readonly problems: readonly Problem[] };

export type RepairNext = readonly [repair: Repair, move: RepairMove];

/**
 * Creates the repair loop for a server that is starting. The loop is due at once, because nothing can be allocated
 * before it has run.
 */
export function newRepair(name: RangeName, now: Micros): Repair {
  return { name, leaks: emptyOrderedMap(), stage: { kind: "idle" }, hasRun: false, dueAt: now };
}

export function startRepair(repair: Repair, now: Micros, intervalUs: Micros = REPAIR_INTERVAL_US): RepairNext {
  return reading({ ...repair, dueAt: now + intervalUs }, 0);
}

function reading(repair: Repair, tries: number): RepairNext {
  return [
    { ...repair, stage: { kind: "reading", tries } },
    { kind: "read", key: RANGE_KEYS[repair.name] },
  ];
}

/**
 * Advances the repair loop after a read or a write. The range is read before the services, so if a service allocates an
 * item in between, the loop's own write fails with a conflict.
 */
export function stepRepair(repair: Repair, answer: Answer): RepairNext {
  const { stage } = repair;
  const tries = stage.kind === "idle" ? 0 : stage.tries;
  switch (answer.kind) {
    case "range":
      return [
        { ...repair, stage: { kind: "listing", tries, object: answer.object, revision: answer.revision } },
        { kind: "list" },
      ];
    case "written":
      return stage.kind === "writing"
        ? resting({ ...repair, leaks: stage.leaks, hasRun: true }, stage.problems)
        : resting(repair);
    case "conflict":
      return tries + 1 < TRIES_MAX ? reading(repair, tries + 1) : resting(repair);
    case "failed":
      return resting(repair);
  }
}

/**
 * Advances the repair loop after the services have been listed. `services` is null if the list has failed. `configured`
 * is the server's own range, with nothing allocated.
 */
export function servicesListed(repair: Repair, configured: Range, services: readonly Service[] | null): RepairNext {
  const { stage } = repair;
  if (stage.kind !== "listing" || services === null) return resting(repair);
  const stored = fromObject(stage.object, configured);
  if (stored === null) return resting(repair);
  const { range, leaks, problems } = repaired(stored, configured, services, repair.leaks);
  const { tries, revision } = stage;
  const object = toObject(range, repair.name);
  // A range that has not changed is not written (etcd3/store.go, GuaranteedUpdate).
  if (stage.object?.range === object.range && stage.object.data === object.data)
    return resting({ ...repair, leaks, hasRun: true }, problems);
  return [
    { ...repair, stage: { kind: "writing", tries, leaks, problems } },
    { kind: "write", key: RANGE_KEYS[repair.name], revision, object },
  ];
}

function resting(repair: Repair, problems: readonly Problem[] = []): RepairNext {
  return [
    { ...repair, stage: { kind: "idle" } },
    { kind: "rest", problems },
  ];
}
