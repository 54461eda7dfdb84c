/** The API of a component run: the store and the API server in a single process. */
import { strategyFor } from "../../../../models/apiserver/kinds/index.ts";
import { storeKey } from "../../../../models/apiserver/storage/keys.ts";
import type { Cache } from "../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type Effect, type Machine, mapGet, NO_EFFECTS, type ProcessId } from "../../../../models/kernel/index.ts";
import type {
  ApiClientMessage,
  ApiRequest,
  ApiResponse,
  ApiWatchRequest,
  ResourceName,
  WatchEvent,
} from "../../../../models/machinery/api.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import {
  matchesFields,
  matchesLabels,
  parseFieldSelector,
  parseLabelSelector,
} from "../../../../models/machinery/selectors.ts";
import { tooOldResourceVersion } from "../../../../models/machinery/status.ts";
import { applyCommand } from "../../../../models/store/apply.ts";
import type { Command, MemberTypes, StoreState } from "../../../../models/store/types.ts";
import { STORED_OBJECTS } from "../../../../properties/cluster/stored-objects.ts";
import { MEMBER } from "../../cluster/system/member-machine.ts";
import { asStored, responseTo } from "../../cluster/system/stub-api.ts";
import { Api, objectsOf, type Store, tableOf, write } from "../small-worlds/api.ts";

interface Watch {
  readonly client: ProcessId;
  readonly watchId: string;
  readonly request: ApiWatchRequest;
  readonly sequence: number;
}

/** A change of an object. `object` has the version of the change, even if it was deleted. */
interface Logged {
  readonly resource: ResourceName;
  readonly before: KubeObject | undefined;
  readonly object: KubeObject;
  readonly isDeleted: boolean;
}

/** The state is that of a store member, because properties and timelines read the objects from a member. */
type State = MemberTypes["state"] & {
  readonly store: Store;
  /** The objects by resource, in which the operations of a scenario look up names. */
  readonly caches: readonly Pick<Cache, "resource" | "objects">[];
  readonly log: readonly Logged[];
  readonly watches: readonly Watch[];
};

let server: Api | undefined;

/**
 * Returns a machine that starts with these objects and their namespaces. The model's API server carries out each
 * request at once, and watches get its changes.
 *
 * @param member the configuration of the store member whose state the machine has
 * @param missedEventsMax a watch expires if it begins before more than this number of changes of its resource
 */
export function storingApi(
  manifests: readonly KubeObject[],
  member: MemberTypes["config"],
  missedEventsMax: number,
): Machine<ClusterTypes> {
  const machine: Machine<MemberTypes> = {
    boot(_durable, _config, reading) {
      const store = { tables: {}, others: {} };
      const state: State = {
        ...MEMBER.boot(MEMBER.disk.empty, member, reading).state,
        store,
        caches: [],
        log: [],
        watches: [],
      };
      return { state, effects: NO_EFFECTS };
    },
    step(state, input) {
      if (input.kind !== "receive") return { state, effects: NO_EFFECTS };
      const turn = new ApiTurn(state as State, missedEventsMax);
      // The objects are stored before the first request, in a step, so that properties and timelines see them appear.
      if ((state as State).log.length === 0)
        for (const object of withNamespaces(manifests.map(asStored))) turn.commit(object, false);
      turn.receive(input.from, input.message as unknown as ApiClientMessage, input.wall);
      return { state: turn.end(), effects: turn.effects as Effect<MemberTypes>[] };
    },
    disk: MEMBER.disk,
  };
  return machine as unknown as Machine<ClusterTypes>;
}

function withNamespaces(objects: readonly KubeObject[]): readonly KubeObject[] {
  const names = new Set(["default", ...objects.flatMap(({ metadata }) => metadata.namespace ?? [])]);
  for (const { kind, metadata } of objects) if (kind === "Namespace") names.delete(metadata.name);
  return [
    ...[...names].map((name) => asStored({ apiVersion: "v1", kind: "Namespace", metadata: { name } })),
    ...objects,
  ];
}

class ApiTurn {
  readonly effects: Effect<ClusterTypes>[] = [];
  readonly #before: State;
  readonly #missedEventsMax: number;
  #application: StoreState;
  #store: Store;
  #log: readonly Logged[];
  #watches: readonly Watch[];

  constructor(state: State, missedEventsMax: number) {
    this.#missedEventsMax = missedEventsMax;
    this.#before = state;
    this.#application = state.raft.application;
    this.#store = state.store;
    this.#log = state.log;
    this.#watches = state.watches;
  }

  end(): State {
    if (this.#log === this.#before.log) return { ...this.#before, store: this.#store, watches: this.#watches };
    const caches = Object.entries(this.#store.tables).map(([resource, { objects }]) => ({ resource, objects }));
    const raft = { ...this.#before.raft, application: this.#application };
    return { ...this.#before, raft, store: this.#store, caches, log: this.#log, watches: this.#watches };
  }

  receive(client: ProcessId, message: ApiClientMessage, wall: number): void {
    if (message.kind === "apiCall") {
      const response = this.#serve(message, wall);
      this.effects.push({ kind: "send", to: client, message: { kind: "apiAnswer", id: message.id, response } });
      const changes = this.#log.slice(this.#before.log.length);
      if (changes.length > 0) this.#watches = this.#watches.map((watch) => this.#tell(watch, changes));
    } else if (message.kind === "apiWatch") {
      this.#open({ client, watchId: message.watchId, request: message.request, sequence: 0 });
    } else if (message.kind === "apiWatchStop") {
      this.#watches = this.#watches.filter(({ watchId }) => watchId !== message.watchId);
    } else if (message.kind === "apiPing") {
      const { watchId } = message;
      const sequence = this.#watches.find((watch) => watch.watchId === watchId)?.sequence ?? 0;
      this.effects.push({ kind: "send", to: client, message: { kind: "apiPong", watchId, sequence } });
    }
  }

  #open(watch: Watch): void {
    const { client, watchId, request } = watch;
    const missed = this.#log
      .slice(Math.max(0, Number(request.resourceVersion) - 1))
      .filter(({ resource }) => resource === request.resource);
    const dropped = missed.at(-1 - this.#missedEventsMax);
    if (dropped === undefined) {
      this.#watches = [...this.#watches, this.#tell(watch, missed)];
      return;
    }
    const status = tooOldResourceVersion(request.resourceVersion, dropped.object.metadata.resourceVersion!);
    this.effects.push({ kind: "send", to: client, message: { kind: "apiWatchEnd", watchId, sequence: 0, status } });
  }

  /** Stores or deletes an object with the next revision. */
  commit(given: KubeObject, isDeleted: boolean): void {
    const resource = resourceOfKind(given.apiVersion, given.kind).name;
    const before = mapGet(tableOf(this.#store, resource).objects, keyOf(given));
    const { store, changes } = write(this.#storeFor(resource), given, isDeleted);
    const { object } = changes[0]!;
    const key = storeKey(resource, keyOf(object));
    const op = isDeleted
      ? { kind: "deleteRange", key, rangeEnd: "", prevKv: false }
      : { kind: "put", key, value: STORED_OBJECTS.encode(object), lease: 0, prevKv: false };
    this.#store = store;
    this.#application = applyCommand(this.#application, { op } as Command, this.#application.revision).state;
    this.#log = [...this.#log, { resource, before, object, isDeleted }];
  }

  /** Returns the store for a write. A `Store` counts versions by resource, but etcd has one revision for all. */
  #storeFor(resource: ResourceName): Store {
    const table = { ...tableOf(this.#store, resource), version: this.#application.revision };
    return { ...this.#store, tables: { ...this.#store.tables, [resource]: table } };
  }

  #serve({ id, user, request }: Extract<ApiClientMessage, { kind: "apiCall" }>, wall: number): ApiResponse {
    // No property of these runs concerns the election, and its writes would be a large part of their cost.
    if (request.resource === "leases" && request.namespace === "kube-system") return responseTo(request, [], id);
    if (request.verb === "list" && request.fieldSelector === "") {
      const items = objectsOf(this.#store, request.resource).filter((object) => isSelected(request, object));
      const resourceVersion = String(this.#application.revision);
      return { kind: "list", items, resourceVersion, continue: "", remainingItemCount: -1 };
    }
    server ??= new Api();
    const { store, changes, response } = server.serve(this.#storeFor(request.resource), request, wall, user);
    this.#store = { ...this.#store, others: store.others };
    for (const { object, isDeleted } of changes) this.commit(object, isDeleted);
    return response;
  }

  /** Sends a watch its events for some changes, and returns the watch. */
  #tell(watch: Watch, changes: readonly Logged[]): Watch {
    const { client, watchId, request, sequence } = watch;
    const events = changes.flatMap((change) => (change.resource === request.resource ? eventOf(request, change) : []));
    if (events.length === 0) return watch;
    this.effects.push({ kind: "send", to: client, message: { kind: "apiWatchEvents", watchId, sequence, events } });
    return { ...watch, sequence: sequence + 1 };
  }
}

/** An object that begins or ceases to match a watch's selector appears as added or deleted. */
function eventOf(request: ApiWatchRequest, { before, object, isDeleted }: Logged): readonly WatchEvent[] {
  const wasSelected = before !== undefined && isSelected(request, before);
  if (!isDeleted && isSelected(request, object)) return [{ type: wasSelected ? "MODIFIED" : "ADDED", object }];
  return wasSelected ? [{ type: "DELETED", object }] : [];
}

function isSelected(
  { namespace, labelSelector, fieldSelector }: ApiWatchRequest | Extract<ApiRequest, { verb: "list" }>,
  object: KubeObject,
): boolean {
  const { apiVersion, kind, metadata } = object;
  const fields = fieldSelector === "" ? null : parseFieldSelector(fieldSelector);
  if (fields !== null && !matchesFields(fields, strategyFor(resourceOfKind(apiVersion, kind), object).fields(object)))
    return false;
  if (namespace !== "" && metadata.namespace !== namespace) return false;
  const selector = labelSelector === "" ? null : parseLabelSelector(labelSelector);
  return selector === null || matchesLabels(selector, metadata.labels);
}
