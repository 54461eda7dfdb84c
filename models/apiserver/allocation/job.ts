/**
 * An allocation job allocates or releases the IP addresses and node ports of a service. For each range, it reads the
 * range, changes it, and writes it back if nobody else has changed it in the meantime (kubernetes
 * pkg/registry/core/service/allocator/storage/storage.go, tryUpdate).
 *
 * A job is plain data. Its owner performs the store calls that the job requests, one at a time, and passes the results
 * back to it.
 */
import { assert } from "../../kernel/index.ts";
import type { Status } from "../../machinery/api.ts";
import type { Service } from "../../machinery/kinds/index.ts";
import { internalError, invalid, timeout } from "../../machinery/status.ts";
import type { Key, Revision } from "../../store/types.ts";
import { fulfilled, type RangeChange, type RangeName, type Wish, withSharedPorts } from "./plan.ts";
import {
  fromObject,
  give,
  ipRange,
  portRange,
  type Range,
  type RangeAllocation,
  take,
  takeNext,
  toObject,
} from "./range.ts";

/**
 * The ranges of cluster IPs and node ports that an API server allocates to services: `--service-cluster-ip-range` and
 * `--service-node-port-range`.
 */
export type Ranges = Readonly<Record<RangeName, Range>>;

/** Builds the cluster IP range and the node port range from an API server's configuration, with nothing allocated. */
export function rangesOf(config: {
  readonly serviceClusterIPRange: string;
  readonly serviceNodePortRange: string;
}): Ranges {
  const ports = portRange(config.serviceNodePortRange);
  assert(ports !== null, `${config.serviceNodePortRange} is not a range of ports`);
  return { serviceips: ipRange(config.serviceClusterIPRange), servicenodeports: ports };
}

/** Parses a range as the store has it. */
export function fromStored(value: string): RangeAllocation {
  return JSON.parse(value) as RangeAllocation;
}

/** The keys of the ranges in the store (pkg/registry/core/rest/storage_core.go). */
export const RANGE_KEYS: Readonly<Record<RangeName, Key>> = {
  serviceips: "/registry/ranges/serviceips",
  servicenodeports: "/registry/ranges/servicenodeports",
};

export interface Job {
  /** The service, with the addresses and ports that have been allocated so far. */
  readonly service: Service;
  readonly changes: readonly RangeChange[];
  /** The index of the current change in `changes`. */
  readonly at: number;
  /**
   * The addresses or ports that the write in progress allocates, and the service with them filled in. Null while the
   * range is being read.
   */
  readonly writing: { readonly items: readonly string[]; readonly service: Service } | null;
  /** The changes that release everything that earlier writes have allocated. They are applied if a later step fails. */
  readonly taken: readonly RangeChange[];
  /** How many writes met a conflict. */
  readonly conflicts: number;
}

/** The next store call that an allocation job asks its owner to make, or the job's result. */
export type Move =
  | { readonly kind: "read"; readonly key: Key }
  /** Writes the key if it is still at `revision`. A revision of 0 requires that the key does not exist. */
  | { readonly kind: "write"; readonly key: Key; readonly revision: Revision; readonly object: RangeAllocation }
  | { readonly kind: "done"; readonly service: Service; readonly taken: readonly RangeChange[] }
  /** The allocation has failed. `undo` lists the changes that release the items allocated so far. */
  | { readonly kind: "refused"; readonly status: Status; readonly undo: readonly RangeChange[] };

/** The result of reading or writing a range in the store. */
export type Answer =
  | { readonly kind: "range"; readonly object: RangeAllocation | null; readonly revision: Revision }
  | { readonly kind: "written" }
  /** Another writer has changed the range. `object` is the range's new content. */
  | { readonly kind: "conflict"; readonly object: RangeAllocation | null; readonly revision: Revision }
  /** The store call has failed. `unknown` is true if it may have taken effect anyway. */
  | { readonly kind: "failed"; readonly unknown: boolean };

export type JobStep = readonly [job: Job, move: Move];

/**
 * Starts a job that allocates or releases a service's cluster IP and node ports, by applying `changes` to the stored
 * ranges one after the other. Returns the job's first store call. Without changes, the job is done at once.
 */
export function startJob(service: Service, changes: readonly RangeChange[]): JobStep {
  return next({ service, changes, at: 0, writing: null, taken: [], conflicts: 0 });
}

function next(job: Job): JobStep {
  const change = job.changes[job.at];
  if (change === undefined) return [job, { kind: "done", service: withSharedPorts(job.service), taken: job.taken }];
  return [job, { kind: "read", key: RANGE_KEYS[change.range] }];
}

export function stepJob(job: Job, ranges: Ranges, answer: Answer): JobStep {
  const change = job.changes[job.at]!;
  switch (answer.kind) {
    case "range":
      return attempt(job, change, ranges, answer.object, answer.revision);
    case "conflict":
      // Another server may have allocated the same items meanwhile, so they are chosen again from the new content
      // (kubernetes#43233).
      return attempt({ ...job, conflicts: job.conflicts + 1 }, change, ranges, answer.object, answer.revision);
    case "written":
      return written(job, change);
    case "failed":
      return refused(job, timeout("the range of service addresses and ports could not be written"));
  }
}

/** Makes all changes of one range in a single write. */
function attempt(
  job: Job,
  change: RangeChange,
  ranges: Ranges,
  object: RangeAllocation | null,
  revision: Revision,
): JobStep {
  const isGiving = change.take.length === 0;
  if (revision === 0 || object === null) {
    // A repair loop creates the range when a server starts.
    if (isGiving) return next({ ...job, at: job.at + 1, writing: null });
    return refused(job, internalError(`cannot allocate resources of type ${change.range} at this time`));
  }
  const stored = fromObject(object, ranges[change.range]);
  if (stored === null) return refused(job, internalError("the provided range does not match the current range"));
  let range = stored;
  for (const item of change.give) range = give(range, item);
  const items: string[] = [];
  let { service } = job;
  for (const wish of change.take) {
    const got = grant(range, wish, service);
    if ("status" in got) return refused(job, got.status);
    range = got.range;
    items.push(got.item);
    service = fulfilled(service, wish, got.item);
  }
  if (range === stored) return next({ ...job, at: job.at + 1, writing: null });
  const writing = { items, service };
  return [
    { ...job, writing },
    { kind: "write", key: RANGE_KEYS[change.range], revision, object: toObject(range, change.range) },
  ];
}

type Grant = { readonly range: Range; readonly item: string } | { readonly status: Status };

function grant(range: Range, wish: Wish, service: Service): Grant {
  const { item, salt, place } = wish;
  if (item === "") {
    const what = { clusterIP: "a serviceIP", nodePort: "a nodePort", healthCheckNodePort: "a HealthCheck NodePort" };
    return takeNext(range, salt) ?? { status: internalError(`failed to allocate ${what[place.kind]}: range is full`) };
  }
  const got = take(range, item);
  if (!("message" in got)) return { range: got, item };
  return { status: wishRefused(wish, service, got.message) };
}

/** Returns the error status for a specific address or port that the client requested, but that cannot be allocated. */
function wishRefused({ place, item }: Wish, service: Service, message: string): Status {
  const { name } = service.metadata;
  const error = (field: string, value: unknown, detail: string): Status =>
    invalid("services", "Service", name, [
      { field, reason: "FieldValueInvalid", message: `Invalid value: ${JSON.stringify(value)}: ${detail}` },
    ]);
  switch (place.kind) {
    case "clusterIP":
      return error("spec.clusterIPs", service.spec.clusterIPs ?? [item], `failed to allocate IP ${item}: ${message}`);
    case "nodePort":
      return error(`spec.ports[${place.ports[0]}].nodePort`, Number(item), message);
    case "healthCheckNodePort":
      return internalError(`failed to allocate requested HealthCheck NodePort ${item}: ${message}`);
  }
}

function written(job: Job, change: RangeChange): JobStep {
  const { writing } = job;
  const items = writing?.items ?? [];
  const taken = items.length === 0 ? job.taken : [...job.taken, { range: change.range, take: [], give: items }];
  return next({ ...job, service: writing?.service ?? job.service, at: job.at + 1, writing: null, taken });
}

/**
 * Ends a job with an error, and asks its owner to release the items that earlier writes have allocated. If the outcome
 * of the last write is unknown, the repair loop frees that write's items.
 */
function refused(job: Job, status: Status): JobStep {
  return [job, { kind: "refused", status, undo: job.taken }];
}
