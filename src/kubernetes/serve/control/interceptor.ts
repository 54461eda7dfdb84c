import { type Micros, mapGet, type RequestId } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../../../models/machinery/api.ts";
import { patchRequest } from "../../../../models/machinery/client/requests.ts";
import { isConflict } from "../../../../models/machinery/status.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { concerns, isConditional, isWriteRequest } from "../../cluster/api-faults/requests.ts";
import { CONTROL_API_GROUP } from "../changes.ts";
import type { ClientsState } from "../clients.ts";
import type { Interceptor, ServedCluster } from "../cluster.ts";
import { CLIENTS } from "../system.ts";
import type { ControlStatus, FaultEffect } from "./effects.ts";
import type { FaultSpec } from "./schemas.ts";

const STEP_US = 20;
const WRITE_US = 20_000;

/** An injected fault that intercepts the requests or watches of clients. */
export class RequestInterceptor implements Interceptor, FaultEffect {
  /** The number of requests or events that the fault has affected. */
  #times = 0;
  /**
   * The reason why the fault did not affect the last matching request. Empty if it did, or if no request has matched.
   */
  #missed = "";
  readonly isFelt: boolean;
  readonly #spec: FaultSpec;
  readonly #cluster: ServedCluster;
  /** Crashes an API server, and restarts it after `seconds`. */
  readonly #crash: (server: string, seconds: number) => void;
  /**
   * The client requests whose target object this fault has changed beforehand, so that they should fail with a
   * conflict. Each is removed when its answer arrives.
   */
  readonly #doomed = new Set<ApiRequest>();

  /** @param spec the fault's spec, with resources given by the API server's names for them */
  constructor(cluster: ServedCluster, spec: FaultSpec, crash: (server: string, seconds: number) => void) {
    this.#cluster = cluster;
    this.#spec = spec;
    this.#crash = crash;
    this.isFelt = spec.watchLag !== undefined;
  }

  hasHappened(): boolean {
    return this.#times > 0;
  }

  status(): ControlStatus {
    const [verb, noun] = this.#spec.watchLag === undefined ? ["affected", "request"] : ["delayed", "event"];
    const done = `it has ${verb} ${this.#times === 0 ? `no ${noun} yet` : pluralize(this.#times, noun)}`;
    return {
      phase: this.#isOver ? "Over" : "Active",
      message: this.#missed === "" ? done : `${done}; ${this.#missed}`,
    };
  }

  end(): void {}

  get #isOver(): boolean {
    return this.#times >= this.#timesMax;
  }

  get #timesMax(): number {
    const { apiServerCrash, conflicts } = this.#spec;
    return apiServerCrash?.times ?? conflicts?.times ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Called before a client's request is sent, and may first write to the object to provoke a conflict. The request is
   * sent when `proceed` is called.
   */
  before(request: ApiRequest, proceed: () => void): void {
    const { conflicts } = this.#spec;
    const isChange = request.verb === "update" || request.verb === "patch" || request.verb === "delete";
    const isLeft = this.#times + this.#doomed.size < this.#timesMax;
    if (conflicts === undefined || !isChange || !isLeft || !concerns(conflicts.resource, request.resource)) {
      proceed();
      return;
    }
    const { verb, resource, namespace, name } = request;
    if (!isConditional(request)) {
      this.#missed = `the ${verb} of ${name} named no resourceVersion, so it could not conflict`;
      proceed();
      return;
    }
    this.#doomed.add(request);
    // No two patches may be the same, because one that changes nothing is not written.
    const patch = { metadata: { annotations: { [`${CONTROL_API_GROUP}/conflict`]: String(this.#cluster.world.now) } } };
    this.#cluster.note(patchRequest(resource, namespace, name, patch), (answer) => {
      if (answer?.kind !== "object") {
        this.#doomed.delete(request);
        this.#missed = `another writer could not change ${name}: ${failureText(answer)}`;
      }
      proceed();
    });
  }

  /**
   * Called while a client's request is on its way to the store, or continues after a webhook has answered. Crashes the
   * API server if the fault asks for that.
   */
  during(id: RequestId, request: ApiRequest): void {
    const crash = this.#crashFor(request);
    if (crash === null) return;
    const server = mapGet((this.#cluster.world.process(CLIENTS).state as ClientsState).waiting, id)?.server;
    if (server === undefined || (crash.written && !this.#isWritten(server, id))) return;
    this.#times++;
    this.#missed = "";
    this.#crash(server, crash.restartSeconds);
  }

  /** Called when a client gets its answer. Records whether the fault had its intended effect. */
  after(request: ApiRequest, answer: ApiResponse | null): void {
    if (this.#doomed.delete(request)) {
      const hasConflict = answer !== null && (isConflict(answer) || isFailedTest(request, answer));
      if (hasConflict) this.#times++;
      this.#missed = hasConflict ? "" : `a ${request.verb} failed for another reason: ${failureText(answer)}`;
    } else if (answer !== null && this.#crashFor(request) !== null)
      this.#missed = `a ${request.verb} wrote nothing: ${failureText(answer)}`;
  }

  lagUs(resource: string): Micros {
    const { watchLag } = this.#spec;
    return watchLag !== undefined && concerns(watchLag.resource, resource) ? watchLag.seconds * 1_000_000 : 0;
  }

  /**
   * Adds `events` to the number of watch events that this fault has delayed, provided that the fault applies to watches
   * of `resource`.
   */
  delayed(resource: string, events: number): void {
    if (this.lagUs(resource) > 0) this.#times += events;
  }

  #crashFor(request: ApiRequest): NonNullable<FaultSpec["apiServerCrash"]> | null {
    const { apiServerCrash: crash } = this.#spec;
    if (crash === undefined || this.#isOver || !isWriteRequest(request)) return null;
    const verb = request.verb === "deletecollection" ? "delete" : request.verb;
    return concerns(crash.resource, request.resource) && (crash.during === "any" || crash.during === verb)
      ? crash
      : null;
  }

  /**
   * Advances time until the API server has sent a request's write to the store. Returns false if the request is
   * rejected, or is waiting for a webhook.
   */
  #isWritten(server: string, id: RequestId): boolean {
    const cluster = this.#cluster;
    const { world, reviewing } = cluster;
    let wasThere = false;
    for (const end = world.now + WRITE_US; world.now < end && cluster.reviewing === reviewing; cluster.hurry(STEP_US)) {
      const { state } = world.process(server);
      const stage = (state?.kind === "apiServer" ? mapGet(state.flights, id) : undefined)?.stage;
      if (stage?.kind === "create") return true;
      // Quotas and budgets are written first.
      if (stage?.kind === "write" && !["quota", "budget"].includes(stage.write.change.kind)) return true;
      if (stage === undefined && wasThere) return false;
      wasThere = stage !== undefined;
    }
    return false;
  }
}

/**
 * Returns whether an answer looks like the failure of a JSON patch that tests the resource version. Such a patch fails
 * with 422 Invalid instead of a conflict.
 */
function isFailedTest(request: ApiRequest, answer: ApiResponse): boolean {
  return request.verb === "patch" && request.type === "json" && answer.kind === "status" && answer.status.code === 422;
}

function failureText(answer: ApiResponse | null): string {
  if (answer === null) return "the connection broke";
  return answer.kind === "status" ? answer.status.message : "it changed nothing, or was a dry run";
}
