import { type Micros, mapGet, type RequestId } from "../../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import { CONTROL_API_GROUP, isWriteRequest } from "../changes.ts";
import type { ClientsState } from "../clients.ts";
import type { Interceptor, ServedCluster } from "../cluster.ts";
import { CLIENTS } from "../system.ts";
import type { FaultSpec } from "./schemas.ts";

/** How far a request has got when its write is on the way to the store. */
const WRITTEN: readonly string[] = ["create", "write"];
const STEP_US = 20;
const WRITE_US = 20_000;

/** A fault in the requests or watches of clients. */
export class RequestInterceptor implements Interceptor {
  times = 0;
  readonly #spec: FaultSpec;
  readonly #cluster: ServedCluster;
  /** Ends an API server, and starts it again after a while. */
  readonly #crash: (server: string, seconds: number) => void;

  constructor(cluster: ServedCluster, spec: FaultSpec, crash: (server: string, seconds: number) => void) {
    this.#cluster = cluster;
    this.#spec = spec;
    this.#crash = crash;
  }

  get isOver(): boolean {
    const { apiServerCrash, conflicts } = this.#spec;
    return this.times >= (apiServerCrash?.times ?? conflicts?.times ?? Number.POSITIVE_INFINITY);
  }

  /** A client is about to make this request. */
  before(request: ApiRequest): void {
    const { conflicts } = this.#spec;
    if (conflicts === undefined || request.verb !== "update" || this.isOver) return;
    const { resource, namespace, name } = request;
    if (!concerns(conflicts.resource, resource) || request.object.metadata.resourceVersion === undefined) return;
    this.times++;
    const patch = { metadata: { annotations: { [`${CONTROL_API_GROUP}/conflict`]: String(this.times) } } };
    this.#cluster.note({
      verb: "patch",
      resource,
      namespace,
      name,
      subresource: "",
      type: "merge",
      patch,
      dryRun: false,
    });
  }

  /** The request of a client is on its way. */
  during(id: RequestId, request: ApiRequest): void {
    const { apiServerCrash: crash } = this.#spec;
    if (crash === undefined || this.isOver || !isWriteRequest(request)) return;
    if (!concerns(crash.resource, request.resource) || (crash.during !== "any" && crash.during !== request.verb))
      return;
    const { world } = this.#cluster;
    const server = mapGet((world.process(CLIENTS).state as ClientsState).waiting, id)?.server;
    if (server === undefined || (crash.written && !this.#isWritten(server, id))) return;
    this.times++;
    this.#crash(server, crash.restartSeconds);
  }

  lagUs(resource: string): Micros {
    const { watchLag } = this.#spec;
    return watchLag !== undefined && concerns(watchLag.resource, resource) ? watchLag.seconds * 1_000_000 : 0;
  }

  /** Waits until the write is on its way to the store. False: it is refused. */
  #isWritten(server: string, id: RequestId): boolean {
    const { world } = this.#cluster;
    let wasThere = false;
    for (const end = world.now + WRITE_US; world.now < end; this.#cluster.pass(world.now + STEP_US)) {
      const { state } = world.process(server);
      const flight = state?.kind === "apiServer" ? mapGet(state.flights, id) : undefined;
      if (flight !== undefined && WRITTEN.includes(flight.stage.kind)) return true;
      if (flight === undefined && wasThere) return false;
      wasThere = flight !== undefined;
    }
    return false;
  }
}

function concerns(wanted: string | undefined, resource: string): boolean {
  return wanted === undefined || wanted === resource;
}
