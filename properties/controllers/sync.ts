import { DATABASES } from "../../models/controllers/database-operator/types.ts";
import type { Micros } from "../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { failureOf, hasCause, isSuccess, objectOf } from "../../models/machinery/status.ts";
import { keyOfRequest } from "../cluster/calls.ts";
import type { View } from "../cluster/view.ts";
import type { SyncName } from "./events.ts";
import type { LeaderSession } from "./leader-session.ts";

/** The caches and clocks that a controller could read in one step. */
export interface Moment {
  readonly view: View;
  /** The monotonic clock and the wall clock of the controller's host. */
  readonly now: Micros;
  readonly wall: Micros;
}

/** A request of a sync, with the caches and clocks at the time at which it was sent. */
export interface Exchange extends Moment {
  readonly request: ApiRequest;
  /** The response. Null until the controller has received one, and permanently if it stops waiting. */
  response: ApiResponse | null;
}

/**
 * One pass of a controller over a key from its work queue.
 *
 * @typeParam O the kind of object that the controller's keys name
 */
export class Sync<O extends KubeObject = KubeObject> implements SyncName {
  readonly leader: LeaderSession;
  readonly controller: string;
  readonly key: string;
  /** The settings of the controller. */
  readonly config: unknown;
  /** Whether the last sync of this key has failed. */
  readonly isRetry: boolean;
  /** The number of lists that the leader's informers had received when the sync began. */
  readonly lists: number;
  /** The caches and clocks at the beginning of the sync, and at the end of each of its {@link exchanges}. */
  readonly moments: Moment[];
  /** The requests that the sync has sent, including those that still wait for a response. */
  readonly sent: Exchange[] = [];
  /** The requests that were answered or have timed out, in the order in which that happened. */
  readonly exchanges: Exchange[] = [];

  constructor(leader: LeaderSession, { controller, key }: SyncName) {
    const status = leader.controller(controller)!;
    this.leader = leader;
    this.controller = controller;
    this.key = key;
    this.config = status.config;
    this.isRetry = status.failuresOf(key) > 0;
    this.lists = leader.lists;
    this.moments = [leader.moment];
  }

  /** The caches when the sync began. */
  get view(): View {
    return this.moments[0]!.view;
  }

  /** The object being synced, as the cache had it when the sync began. Only workload controllers have one. */
  get owner(): O {
    return this.view.get<O>(resourceOf(this.controller), this.key)!;
  }

  get isFirstRequest(): boolean {
    return this.sent.length === 1;
  }

  /**
   * Returns the response to the sync's last request with this verb for an object, or null if it made no such request or
   * got no response.
   */
  answerTo(verb: ApiRequest["verb"], resource: ResourceName, key: string): ApiResponse | null {
    const isIt = ({ request }: Exchange) =>
      request.verb === verb && request.resource === resource && keyOfRequest(request) === key;
    return this.exchanges.findLast(isIt)?.response ?? null;
  }

  /** Returns the latest version of an object that the sync has received in a response, or undefined. */
  told<T extends KubeObject>(resource: ResourceName, key: string): T | undefined {
    for (const { request, response } of this.exchanges.toReversed()) {
      const object = objectOf<T>(response);
      if (object !== null && request.resource === resource && keyOfRequest(request) === key) return object;
    }
    return undefined;
  }

  /**
   * Returns the version of an object that the sync works on: the one in the latest response, or else the cached one.
   */
  known<T extends KubeObject>(resource: ResourceName, key: string): T | undefined {
    return this.told<T>(resource, key) ?? this.view.get<T>(resource, key);
  }

  /** Returns the items of the sync's last list of a resource, or null if it made no such list or the list failed. */
  listed<T extends KubeObject>(resource: ResourceName): readonly T[] | null {
    const { response } =
      this.exchanges.findLast(({ request: r }) => r.verb === "list" && r.resource === resource) ?? {};
    return response?.kind === "list" ? (response.items as readonly T[]) : null;
  }
}

/** The resource whose objects the keys of a workload controller name. */
export function resourceOf(controller: string): ResourceName {
  return controller === "database-operator" ? DATABASES : `${controller.replaceAll("-", "")}s`;
}

/** The object with which a request was answered, or null. */
export function answerOf<O extends KubeObject>({ response }: Exchange): O | null {
  return objectOf<O>(response);
}

export function isAccepted({ response }: Exchange): boolean {
  return isSuccess(response);
}

/** Whether the API has refused a request for this reason, or names it as a cause. */
export function failsWith({ response }: Exchange, reason: string): boolean {
  const status = failureOf(response);
  return status?.reason === reason || hasCause(status, reason);
}

/** The object whose status a request writes, or null. */
export function statusWritten<O extends KubeObject>({ request }: Exchange): O | null {
  return request.verb === "update" && request.subresource === "status" ? (request.object as O) : null;
}
