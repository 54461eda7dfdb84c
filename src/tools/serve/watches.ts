import type { Micros, RequestId } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { Watcher } from "../../cluster/http/index.ts";
import type { ClientResponse } from "./clients.ts";

interface OpenWatch {
  readonly resource: ResourceName;
  readonly watcher: Watcher;
  /** By the clock of the clients. */
  readonly endsAtUs: Micros;
}

/** A message for a watch. */
type WatchMessage = Extract<ClientResponse, { readonly kind: "events" | "end" | "broken" }>;

/** The watches of clients outside, some of which may lag behind. */
export class ClientWatches {
  readonly #open = new Map<RequestId, OpenWatch>();
  /** Those that wait for their first message, which tells whether they are open, and what there is. */
  readonly #silent = new Set<RequestId>();
  /** The delayed messages of watches that lag, in order. */
  readonly #late: { readonly atUs: Micros; readonly id: RequestId; readonly told: WatchMessage }[] = [];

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
    this.#silent.delete(id);
    if (told.kind === "events") {
      const lag = lagUs(open.resource);
      if (lag === 0 && !this.#late.some((late) => late.id === id)) open.watcher.events(told.events);
      else this.#late.push({ atUs: nowUs + lag, id, told });
      return lag === 0;
    }
    this.#open.delete(id);
    if (told.kind === "end") open.watcher.ended(told.status);
    else open.watcher.broken();
    return false;
  }

  /** Tells watches that lag behind what is due. */
  tellLate(nowUs: Micros): void {
    while (this.#late.length > 0 && this.#late[0]!.atUs <= nowUs) {
      const { id, told } = this.#late.shift()!;
      if (told.kind === "events") this.#open.get(id)?.watcher.events(told.events);
    }
  }
}
