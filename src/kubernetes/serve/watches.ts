import type { Micros, RequestId } from "../../../models/kernel/index.ts";
import type { ResourceName, WatchEvent } from "../../../models/machinery/api.ts";
import type { Watcher } from "../cluster/http/index.ts";
import type { ClientResponse } from "./clients.ts";

interface OpenWatch {
  readonly resource: ResourceName;
  readonly watcher: Watcher;
  /** By the clock of the clients. */
  readonly endsAtUs: Micros;
  /** Whether its first events are the objects that exist. They are as fresh as a list. */
  readonly beginsWithState?: boolean;
  /** Is called with the number of events that reach it late. */
  delayed?(events: number): void;
}

/** A message for a watch. */
type WatchMessage = Extract<ClientResponse, { readonly kind: "events" | "end" | "broken" }>;

/** The watches of clients outside, some of which may lag behind. */
export class ClientWatches {
  readonly #open = new Map<RequestId, OpenWatch>();
  /** Those that wait for their first message, which tells whether they are open, and what there is. */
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

  /** False: there is no such watch any more. */
  remove(id: RequestId): boolean {
    this.#silent.delete(id);
    this.#late.delete(id);
    return this.#open.delete(id);
  }

  /** The watches whose time is over. */
  over(ownUs: Micros): readonly (readonly [RequestId, Watcher])[] {
    return [...this.#open].filter(([, { endsAtUs }]) => endsAtUs <= ownUs).map(([id, { watcher }]) => [id, watcher]);
  }

  /**
   * Tells a watch what the cluster says.
   *
   * @param lagUs how much later a watch of this resource learns of events
   * @returns whether a client has learned of events
   */
  tell(id: RequestId, told: WatchMessage, nowUs: Micros, lagUs: (resource: ResourceName) => Micros): boolean {
    const open = this.#open.get(id);
    if (open === undefined) return false;
    const isState = this.#silent.delete(id) && open.beginsWithState === true;
    if (told.kind === "events") {
      const { events } = told;
      if (isState || (!this.#late.has(id) && lagUs(open.resource) === 0)) {
        open.watcher.events(events);
        return true;
      }
      if (!this.#late.has(id)) this.#late.set(id, []);
      this.#late.get(id)!.push({ sentUs: nowUs, events });
      open.delayed?.(events.filter(({ type }) => type !== "BOOKMARK").length);
      return false;
    }
    this.remove(id);
    if (told.kind === "end") open.watcher.ended(told.status);
    else open.watcher.broken();
    return false;
  }

  /** Tells watches that lag behind what is due. When a lag ends, that is everything. */
  tellLate(nowUs: Micros, lagUs: (resource: ResourceName) => Micros = () => 0): void {
    for (const [id, late] of this.#late) {
      const { resource, watcher } = this.#open.get(id)!;
      const dueUs = nowUs - lagUs(resource);
      while (late.length > 0 && late[0]!.sentUs <= dueUs) watcher.events(late.shift()!.events);
      if (late.length === 0) this.#late.delete(id);
    }
  }
}
