/**
 * Runs a controller's model in step with the real controller. The model gets the same watch events, begins a sync
 * whenever the real controller does, and gets the answers to the real requests. Its own requests are never sent.
 */
import type { Controller, ControllerTurn, Outcome } from "../../../../../models/controllers/controller.ts";
import { wrote, wroteForController } from "../../../../../models/controllers/shared/writes.ts";
import { type ClockReading, type Micros, mapGet } from "../../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../../../models/machinery/api.ts";
import type { Informer, InformerEvent } from "../../../../../models/machinery/client/types.ts";
import { CacheView, type View } from "../../../../../models/machinery/client/view.ts";
import type { KubeObject } from "../../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../../models/machinery/meta.ts";
import { isNotFound, isSuccess, objectOf } from "../../../../../models/machinery/status.ts";
import { informerOf } from "../../../../../properties/cluster/informers.ts";
import { isWriteRequest } from "../../../cluster/api-faults/requests.ts";
import { EARLY_US } from "../queue.ts";
import { type Caches, type Call, type KeptDifference, keptDifferenceOf } from "./kept-differences.ts";
import { differencesOf, type Fields, fieldsOf, kindOf, nameIn } from "./writes.ts";

interface Write {
  readonly request: ApiRequest;
  readonly fields: Fields;
}

interface Sync {
  readonly key: string;
  /** The object with that key, if the cache has one. */
  readonly owner: KubeObject | null;
  readonly beganAt: Micros;
  /** The caches at that time. */
  readonly informers: readonly Informer[];
  readonly calls: Call[];
  readonly modelRequests: ApiRequest[];
  /** The model's next request, or the end of its sync. */
  outcome: Outcome<unknown>;
  isParallel: boolean;
}

/**
 * The result of comparing one sync. It is `skipped` if the two may rightly differ, and `kept` if they differ in a way
 * that we keep on purpose.
 */
export type Comparison =
  | { readonly kind: "same" | "skipped" }
  | { readonly kind: "kept"; readonly difference: KeptDifference }
  | { readonly kind: "different"; readonly text: string; readonly fields: readonly string[] };

const NO_PERIOD = [Infinity, 0] as const;

function cachesOf(informers: readonly Informer[]): Caches {
  return <O extends KubeObject>(resource: ResourceName) => {
    const informer = informerOf(informers, resource)!;
    return new CacheView<O>(informer, informer.synced, informer.resourceVersion);
  };
}

/** The real controller has queues of its own for some work, such as the pods that no Job counts. */
function isOfOtherQueue(key: string): boolean {
  return key.includes(":");
}

/** Whether two writes are the same patch, apart from the names of their objects. */
function isSamePatch(one: Write, other: Write): boolean {
  const [ofOne, ofOther] = [one, other].map(({ fields }) => new Map(fields).set("name", ""));
  const isAlike = one.request.verb === "patch" && kindOf(one.request) === kindOf(other.request);
  return isAlike && differencesOf(ofOne!, ofOther!).length === 0;
}

/** Whether a sync fails if the object of this request is gone. The adoption or the release of a pod goes on. */
function needsItsObject(request: ApiRequest): boolean {
  const isRelabelling =
    request.verb === "patch" && (request.patch as Partial<KubeObject>).metadata?.labels !== undefined;
  return isRelabelling || request.resource === "controllerrevisions";
}

/** The turn of a model that waits until its caches show its own writes. */
type Waiting = Parameters<typeof wrote>[0];

export class Shadow implements ControllerTurn {
  readonly config: unknown;
  state: unknown;
  now: Micros = 0;
  wall: Micros = 0;
  readonly #model: Controller;
  #informers: readonly Informer[] = [];
  readonly #syncs = new Map<string, Sync>();
  /** The keys for which the model remembers other writes than the real controller has made. */
  readonly #parted = new Set<string>();
  /** The keys of the syncs in which the model waits for a time that the real controller's clock may have passed. */
  #atDeadline = new Set<string>();
  /** The ids of the unanswered patches from other queues. */
  readonly #otherPatches = new Set<string>();

  constructor(model: Controller, config: unknown) {
    this.#model = model;
    this.config = config;
    this.state = model.initial;
  }

  view<O extends KubeObject>(resource: ResourceName): View<O> {
    return cachesOf(this.#informers)(resource);
  }

  // The real queue decides when a sync begins.
  enqueue(): void {}

  enqueueAfter(key: string, us: Micros): void {
    if (us <= EARLY_US) this.#atDeadline.add(key);
  }

  note(): void {}

  /** Begins a step of the manager. */
  see({ now, wall }: ClockReading, informers: readonly Informer[], events: readonly InformerEvent[]): void {
    Object.assign(this, { now, wall });
    this.#informers = informers;
    const atDeadline = new Set(this.#atDeadline);
    for (const event of events)
      if (this.#model.informers.some(({ resource }) => resource === event.resource)) this.#model.observe(this, event);
    // An event handler may also queue a key after a short delay, which is no deadline of a sync.
    this.#atDeadline = atDeadline;
  }

  began(key: string): void {
    if (this.#parted.has(key) || isOfOtherQueue(key)) return;
    const owner = this.view(`${this.#model.name}s`).byKey(key);
    this.#atDeadline.delete(key);
    const outcome = this.#model.sync(this, key);
    this.#syncs.set(key, {
      key,
      owner,
      beganAt: this.wall,
      informers: this.#informers,
      calls: [],
      modelRequests: [],
      outcome,
      isParallel: false,
    });
  }

  requested(key: string, id: string, request: ApiRequest): void {
    if (isOfOtherQueue(key) && request.verb === "patch") this.#otherPatches.add(id);
    const sync = this.#syncs.get(key);
    if (sync === undefined) return;
    sync.isParallel ||= sync.calls.some(({ response }) => response === undefined);
    sync.calls.push({ id, request, isTaken: false });
    this.#advance(sync, false);
  }

  answered(id: string, response: ApiResponse | null): void {
    if (this.#otherPatches.delete(id)) wroteForController(this as Waiting, response);
    for (const sync of this.#syncs.values()) {
      const call = sync.calls.find((one) => one.id === id);
      if (call === undefined) continue;
      call.response = response;
      this.#advance(sync, false);
    }
  }

  ended(key: string): Comparison {
    const sync = this.#syncs.get(key);
    if (sync === undefined) return { kind: "skipped" };
    this.#syncs.delete(key);
    this.#advance(sync, true);
    if (sync.outcome.kind === "call") sync.modelRequests.push(sync.outcome.request);
    const comparison = this.#compare(sync);
    if (comparison.kind === "same" || (comparison.kind === "kept" && !comparison.difference.isLasting))
      this.#awaitRealWrites(sync);
    else this.#parted.add(key);
    return comparison;
  }

  /**
   * Lets the model wait for its caches as long as the real controller does, which also waits for the writes that it
   * has repeated, or made because of a kept difference.
   */
  #awaitRealWrites({ owner, calls }: Sync): void {
    if ((this.state as Partial<Waiting["state"]> | undefined)?.writes === undefined) return;
    for (const { request, response = null, isTaken } of calls) {
      const isAwaited = ["create", "update"].includes(request.verb) && request.resource !== "controllerrevisions";
      if (owner !== null && isAwaited && !isTaken) wrote(this as Waiting, owner, response);
    }
  }

  /** Gives the model the answers that it waits for, as far as the real controller has got them. */
  #advance(sync: Sync, hasEnded: boolean): void {
    while (sync.outcome.kind === "call") {
      const { request, task } = sync.outcome;
      const free = sync.calls.filter(({ isTaken }) => !isTaken);
      const alike = free.filter((one) => kindOf(one.request) === kindOf(request));
      const named = alike.find((one) => nameIn(one.request) === nameIn(request));
      // A request for the same object may still come, while the real controller makes further ones of that kind.
      const isSettled = hasEnded || free.some((one) => !alike.includes(one) && isWriteRequest(one.request));
      const unchanged = this.#unchangedBy(request, sync);
      const isTaken = (one: Call) => unchanged === null || this.#unchangedBy(one.request, sync) !== null;
      // A new object may have another hash in its name, and a sync reads that name if it is taken.
      const mayBeRenamed = request.verb === "create" || request.verb === "get";
      const call = [named, isSettled || mayBeRenamed ? alike[0] : undefined].find((one) => one && isTaken(one));
      const ownAnswer =
        unchanged !== null && isSettled ? ({ kind: "object", object: unchanged, warnings: [] } as const) : undefined;
      const response = call === undefined ? ownAnswer : call.response;
      if (response === undefined) return;
      if (call !== undefined) call.isTaken = true;
      sync.modelRequests.push(request);
      sync.outcome = this.#model.answered(this, sync.key, task, response);
    }
  }

  /** Returns the object of an update that changes nothing in the version on which it is based, and otherwise null. */
  #unchangedBy(request: ApiRequest, { informers, calls }: Sync): KubeObject | null {
    if (request.verb !== "update") return null;
    const { metadata } = request.object;
    const cached = mapGet(informerOf(informers, request.resource)!.objects, keyOf(request.object));
    const known = [cached, ...calls.map(({ response = null }) => objectOf(response))];
    const base = known.find(
      (one) => one?.metadata.uid === metadata.uid && one?.metadata.resourceVersion === metadata.resourceVersion,
    );
    if (base === undefined || base === null) return null;
    return differencesOf(fieldsOf(request, NO_PERIOD), fieldsOf({ ...request, object: base }, NO_PERIOD)).length === 0
      ? base
      : null;
  }

  #compare(sync: Sync): Comparison {
    const { calls, modelRequests, isParallel, beganAt } = sync;
    const isWrite = (request: ApiRequest) => isWriteRequest(request) && this.#unchangedBy(request, sync) === null;
    const period = [Math.min(beganAt, this.wall), Math.max(beganAt, this.wall)] as const;
    const described = (request: ApiRequest) => ({ request, fields: fieldsOf(request, period) });
    const ofReal = calls
      .map(({ request }) => request)
      .filter(isWrite)
      .map(described);
    const ofModel = modelRequests.filter(isWrite).map(described);
    // A write that one of the two repeats is no difference.
    const missingIn = (others: readonly Write[]) => (write: Write) =>
      !others.some(
        (one) => kindOf(one.request) === kindOf(write.request) && differencesOf(one.fields, write.fields).length === 0,
      );
    const real = ofReal.filter(missingIn(ofModel));
    const model = ofModel.filter(missingIn(ofReal));
    if (real.length + model.length === 0) return { kind: "same" };
    if (this.#atDeadline.has(sync.key)) return { kind: "skipped" };
    // After a failure, a model sends no further request of a batch that the real controller has already sent whole.
    const failed = calls.filter(({ response = null }) => !isSuccess(response) && !isNotFound(response));
    if (failed.some(({ request, isTaken }) => isParallel || !(isTaken || isWriteRequest(request))))
      return { kind: "skipped" };
    // Among equal pods, the real controller chooses by UID or in the order of a Go map. Other properties judge that.
    const pods = (writes: readonly Write[]) => writes.filter(({ request }) => kindOf(request) === "delete pods").length;
    // One of the two may choose a pod that the same sync has already deleted.
    const isAsMany = pods(real) === pods(model) || pods(ofReal) === pods(ofModel);
    if (pods(real) + pods(model) > 0 && isAsMany) return { kind: "skipped" };
    // It also adopts and relabels objects in the order of a Go map, so a failure may end the sync at another object.
    const endsElsewhere = ({ request, isTaken }: Call) =>
      isTaken && [...real, ...model].every((write) => isSamePatch(write, described(request)));
    const gone = calls.filter(({ request, response = null }) => isNotFound(response) && needsItsObject(request));
    if ([...failed, ...gone].some(endsElsewhere)) return { kind: "skipped" };
    const difference = this.#keptDifferenceOf(sync, real, model);
    if (difference !== undefined) return { kind: "kept", difference };
    const [first] = real;
    const label = ({ request }: Write) => `${kindOf(request)} ${nameIn(request)}`;
    const other = model.find(({ request }) => first !== undefined && kindOf(request) === kindOf(first.request));
    if (first !== undefined && other !== undefined) {
      const fields = differencesOf(first.fields, other.fields);
      return { kind: "different", text: `in ${label(first)}, ${fields[0]}`, fields };
    }
    const only = [
      ...real.map((one) => `only the real controller sends ${label(one)}`),
      ...model.map((one) => `only the model sends ${label(one)}`),
    ];
    return { kind: "different", text: only[0]!, fields: only };
  }

  #keptDifferenceOf({ owner, informers, calls, isParallel }: Sync, real: readonly Write[], model: readonly Write[]) {
    if (owner === null) return undefined;
    return keptDifferenceOf({
      controller: this.#model.name,
      config: this.config,
      owner,
      before: cachesOf(informers),
      after: cachesOf(this.#informers),
      calls,
      isParallel,
      real: real.map(({ request }) => request),
      model: model.map(({ request }) => request),
    });
  }
}
