/**
 * Judges the objects of a small world with the suite's own properties. New monitors see all objects as the first revision
 * of a store, so a property is suitable only if it needs no earlier history.
 */
import { storeKey } from "../../../../models/apiserver/storage/keys.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { append, emptyVector, type Micros, ModelBug } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../../../models/machinery/api.ts";
import { keyOf, revisionOf } from "../../../../models/machinery/meta.ts";
import type { KeyValue } from "../../../../models/store/types.ts";
import type { ClusterProcess, ClusterProperty } from "../../../../properties/cluster/cluster-property.ts";
import { STORED_OBJECTS } from "../../../../properties/cluster/stored-objects.ts";
import type { Monitor } from "../../../engine/checkers/property.ts";
import type { ProcessSpec } from "../../../engine/simulator/system.ts";
import { type Change, keyValueOf, objectsOf, type Store } from "./api.ts";

/** The time after which liveness properties are asked. It is longer than any that they allow for work in progress. */
const PATIENCE_US = 60_000_000;

/** The revisions at which monitors see all objects, and the changes of one request. */
const ALL_OBJECTS = 2;
const CHANGES = 3;

export class Judge {
  readonly #safety: readonly ClusterProperty[];
  readonly #liveness: readonly ClusterProperty[];
  readonly #processes: readonly ProcessSpec<ClusterTypes>[];

  /** @param processes those of the whole cluster that the world stands for. Properties read their settings */
  constructor(properties: readonly ClusterProperty[], processes: readonly ProcessSpec<ClusterTypes>[]) {
    this.#safety = properties.filter(({ kind }) => kind === "always");
    this.#liveness = properties.filter(({ kind }) => kind === "eventually");
    this.#processes = processes;
  }

  /** Explains why the objects are not as the liveness properties demand, or returns null. */
  pending(store: Store, now: Micros, silent: string): string | null {
    const audience = new Audience(this.#liveness, this.#processes, now, silent);
    audience.show(ALL_OBJECTS, everythingIn(store));
    audience.now += PATIENCE_US;
    for (const [i, monitor] of audience.monitors.entries()) {
      const reason = monitor.pending?.() ?? null;
      if (reason !== null) return `${this.#liveness[i]!.id} stays pending: ${reason}`;
    }
    return null;
  }

  /** Explains how a controller's write violates a safety property, or returns null. */
  violation(before: Store, given: ApiRequest, changes: readonly Change[], response: ApiResponse, now: Micros) {
    const isHarmless = changes.length === 0 && (response.kind !== "status" || response.status.reason !== "Invalid");
    if (isHarmless || this.#safety.length === 0) return null;
    const audience = new Audience(this.#safety, this.#processes, now, "");
    audience.show(ALL_OBJECTS, everythingIn(before));
    audience.violation = null;
    // The request has taken effect, so the version that it names is the one that the monitors have seen.
    const hasVersion = given.verb === "delete" && given.options.preconditions?.resourceVersion !== undefined;
    const preconditions = hasVersion ? { ...given.options.preconditions, resourceVersion: String(ALL_OBJECTS) } : null;
    const request = hasVersion ? { ...given, options: { ...given.options, preconditions: preconditions! } } : given;
    audience.send("controllerManager", "apiServer", { kind: "apiCall", id: "call", user: "admin", request });
    audience.show(CHANGES, changes);
    audience.send("apiServer", "controllerManager", { kind: "apiAnswer", id: "call", response });
    return audience.violation;
  }
}

function everythingIn(store: Store): readonly Change[] {
  return Object.keys(store.tables).flatMap((resource) =>
    objectsOf(store, resource).map((object) => ({ resource, object, isDeleted: false })),
  );
}

type Kind = ClusterProcess["config"]["kind"];

/** The monitors of some properties, with processes that have only the parts of a state that these monitors read. */
class Audience {
  readonly monitors: readonly Monitor<ClusterTypes>[];
  now: Micros;
  violation: string | null = null;
  readonly #processes: readonly ClusterProcess[];

  constructor(
    properties: readonly ClusterProperty[],
    specs: readonly ProcessSpec<ClusterTypes>[],
    now: Micros,
    silent: string,
  ) {
    this.now = now;
    const processes = specs.map(({ id, host, config }, index) => {
      const status = config.kind === "kubelet" && host !== silent ? "up" : "down";
      return { id, index, host, config, status, state: { kind: config.kind } } as ClusterProcess;
    });
    this.#processes = processes;
    this.monitors = properties.map(({ id, monitor }) =>
      monitor({
        processes,
        now: () => this.now,
        violate: (explanation) => {
          this.violation ??= `${id} is violated: ${explanation}`;
        },
        reach() {},
        undecided(reason) {
          throw new ModelBug(`${id} cannot judge a small world: ${reason}`);
        },
      }),
    );
  }

  /** Shows some changes as one revision that a member of the store has applied. */
  show(revision: number, changes: readonly Change[]): void {
    const kvs = changes.map(({ resource, object, isDeleted }): KeyValue => {
      const kv = keyValueOf(storeKey(resource, keyOf(object)), STORED_OBJECTS.encode(object), revisionOf(object));
      return isDeleted ? { ...kv, version: 0 } : kv;
    });
    const application = { revision, eventsFrom: revision, events: append(emptyVector<readonly KeyValue[]>(), kvs) };
    const member = { ...this.#process("member"), state: { kind: "member", raft: { application } } } as ClusterProcess;
    for (const monitor of this.monitors) monitor.onBoot?.(member);
  }

  send(from: Kind, to: Kind, message: ClusterTypes["message"]): void {
    for (const monitor of this.monitors) monitor.onSend?.(this.#process(from), this.#process(to).id, message);
  }

  #process(kind: Kind): ClusterProcess {
    return this.#processes.find(({ config }) => config.kind === kind)!;
  }
}
