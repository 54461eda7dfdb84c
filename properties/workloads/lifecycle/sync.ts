import type { ApiRequest, ApiResponse, ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { keyOfRequest, objectAnswered } from "../../cluster/calls.ts";
import type { Views } from "./views.ts";

/** A request and its response, which is null if none arrived. */
interface Exchange {
  readonly request: ApiRequest;
  readonly response: ApiResponse | null;
}

/** The work of a controller on one key, from its first request to its last answer. */
export class Sync {
  /** The contents of the informers when the sync began. */
  readonly views: Views;
  /** Whether the last sync of its key has failed. */
  readonly isRetry: boolean;
  /** The sync's earlier requests with their responses, in order. */
  readonly exchanges: Exchange[] = [];

  constructor(views: Views, isRetry: boolean) {
    this.views = views;
    this.isRetry = isRetry;
  }

  get isFirstRequest(): boolean {
    return this.exchanges.length === 0;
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
  told<O extends KubeObject>(resource: ResourceName, key: string): O | undefined {
    for (const { request, response } of this.exchanges.toReversed()) {
      const object = response === null ? null : objectAnswered(response);
      if (object !== null && request.resource === resource && keyOfRequest(request) === key) return object as O;
    }
    return undefined;
  }

  /**
   * Returns the version of an object that the sync works on: the one in the latest response, or else the cached one.
   */
  known<O extends KubeObject>(resource: ResourceName, key: string): O | undefined {
    return this.told<O>(resource, key) ?? this.views.get<O>(resource, key);
  }

  /** Returns the items of the sync's last list of a resource, or null if it made no such list or the list failed. */
  listed<O extends KubeObject>(resource: ResourceName): readonly O[] | null {
    const { response } =
      this.exchanges.findLast(({ request: r }) => r.verb === "list" && r.resource === resource) ?? {};
    return response?.kind === "list" ? (response.items as readonly O[]) : null;
  }
}

export function isSuccess(response: ApiResponse | null): boolean {
  return response !== null && (response.kind !== "status" || response.status.status === "Success");
}

/** Whether the answer says that there is no such object. */
export function isMissing(response: ApiResponse | null): boolean {
  return response?.kind === "status" && response.status.reason === "NotFound";
}
