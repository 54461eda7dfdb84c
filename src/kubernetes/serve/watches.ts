import type { Micros, RequestId } from "../../../models/kernel/index.ts";
import type { ResourceName, WatchEvent } from "../../../models/machinery/api.ts";
import type { Watcher } from "../cluster/http/index.ts";
import type { ClientResponse } from "./clients.ts";

interface OpenWatch {
  readonly resource: ResourceName;
  readonly watcher: Watcher;
  /** The time at which the watch times out, by the clients' clock. */
  readonly endsAtUs: Micros;
  /**
   * Whether the watch begins with events for the existing objects. Those events are as fresh as a list, and are never
   * delayed.
   */
  readonly beginsWithState: boolean;
  /** Called with the number of events that reach the watch late. */
  delayed(events: number): void;
}

/** A message for a watch. */
type WatchMessage = Extract<ClientResponse, { readonly kind: "events" | "end" | "broken" }>;

/** The open watches of clients outside the simulation. A fault may delay the events of some of them. */
export class ClientWatches {
  readonly #open = new Map<RequestId, OpenWatch>();
  /**
   * The watches that are still waiting for their first message, which confirms that they are open and gives the initial
   * state.
   */
  readonly #silent = new Set<RequestId>();
  /** The delayed events of each watch that lags, in order. */
  readonly #late = new Map<RequestId, { readonly sentUs: Micros; readonly events: readonly WatchEvent[] }[]>();

  has(id: RequestId): boolean {
    return this.#open.has(id);
  }

  add(id: RequestId, watch: OpenWatch): void {
    this.#open.set(id, watch);
    this.#silent.add(id);
  }

  isSilent(id: RequestId): boolean {
    return this.#silent.has(id);
  }

  get isAnySilent(): boolean {
    return this.#silent.size > 0;
  }

  /** Removes a watch. Returns false if it no longer exists. */
  remove(id: RequestId): boolean {
    this.#silent.delete(id);
    this.#late.delete(id);
    return this.#open.delete(id);
  }

  /** Returns the watches that have timed out by the clients' time `ownUs`. */
  over(ownUs: Micros): readonly (readonly [RequestId, Watcher])[] {
    return [...this.#open].filter(([, { endsAtUs }]) => endsAtUs <= ownUs).map(([id, { watcher }]) => [id, watcher]);
  }

  /**
   * Delivers a message from the cluster to a watch, or queues its events if the watch lags.
   *
   * @param lagUs returns the delay with which a watch of a resource gets events
   * @returns whether a client has received events
   */
  tell(id: RequestId, told: WatchMessage, nowUs: Micros, lagUs: (resource: ResourceName) => Micros): boolean {
    const open = this.#open.get(id);
    if (open === undefined) return false;
    const isState = this.#silent.delete(id) && open.beginsWithState;
    if (told.kind === "events") {
      const { events } = told;
      if (isState || (!this.#late.has(id) && lagUs(open.resource) === 0)) {
        open.watcher.events(events);
        return true;
      }
      this.#late.getOrInsert(id, []).push({ sentUs: nowUs, events });
      open.delayed(events.filter(({ type }) => type !== "BOOKMARK").length);
      return false;
    }
    this.remove(id);
    if (told.kind === "end") open.watcher.ended(told.status);
    else open.watcher.broken();
    return false;
  }

  /**
   * Delivers the delayed events that are now due to lagging watches. Once a lag has ended, all of its events are due.
   */
  tellLate(nowUs: Micros, lagUs: (resource: ResourceName) => Micros): void {
    for (const [id, late] of this.#late) {
      const { resource, watcher } = this.#open.get(id)!;
      const dueUs = nowUs - lagUs(resource);
      while (late.length > 0 && late[0]!.sentUs <= dueUs) watcher.events(late.shift()!.events);
      if (late.length === 0) this.#late.delete(id);
    }
  }
}
