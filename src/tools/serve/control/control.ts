import type { Micros } from "../../../../models/kernel/index.ts";
import { isConditionTrue } from "../../../../models/machinery/conditions.ts";
import type { Condition, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { InjectedFault } from "../../../cluster/driver/cluster.ts";
import {
  CLUSTER_FAULTS,
  type ClusterFaults,
  simulatorFaultsOf,
  UnknownTargetError,
} from "../../../cluster/driver/faults.ts";
import { renderPath, type Validated, validate } from "../../../harness/schema.ts";
import { pluralize } from "../../../narration/numbers.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { CONTROL_API_GROUP } from "../changes.ts";
import type { ServedCluster } from "../cluster.ts";
import { CLIENTS } from "../system.ts";
import { RequestInterceptor } from "./interceptor.ts";
import { ClockSpec, FaultSpec } from "./schemas.ts";

const SECOND_US = 1_000_000;

/** The status of a Fault or a Clock. */
interface ControlStatus {
  readonly phase: "Active" | "Waiting" | "Over" | "Refused";
  readonly message: string;
  readonly struck?: readonly string[];
}

/** A Fault object that exists. */
interface TrackedFault {
  readonly metadata: KubeObject["metadata"];
  /** As JSON. */
  readonly spec: string;
  readonly injected: InjectedFault | null;
  readonly interceptor: RequestInterceptor | null;
  readonly endsAtUs: Micros;
  told: ControlStatus;
}

/** How time passes at the request of a client. */
export type ClockRequest =
  | { readonly kind: "paused" }
  | { readonly kind: "speed"; readonly speed: number }
  | { readonly kind: "pass"; readonly untilUs: Micros };

/** Does what clients ask for by Faults and Clocks. */
export class FaultController {
  /** Null: as the command line says. */
  passing: ClockRequest | null = null;
  readonly #cluster: ServedCluster;
  readonly #tracked = new Map<string, TrackedFault>();
  /** API servers that start again. */
  readonly #restarts = new Map<InjectedFault, Micros>();
  /** When each Clock was first seen, in this order, and what it was told last. */
  readonly #clocks = new Map<string, { readonly sinceUs: Micros; told: ControlStatus }>();
  /** When the status of an object may be written again, by the clock of the clients. */
  readonly #retriesAt = new Map<string, Micros>();

  readonly #faulted: (targets: readonly string[], hasEnded: boolean) => void;

  /** @param faulted is called when a fault of processes or links begins or ends */
  constructor(cluster: ServedCluster, faulted: (targets: readonly string[], hasEnded: boolean) => void = () => {}) {
    this.#cluster = cluster;
    this.#faulted = faulted;
    cluster.meddlings = () => this.#interceptors();
    cluster.whenControlled = () => this.step();
  }

  /** When the next fault ends by itself. */
  get dueUs(): Micros {
    const ends = [...this.#tracked.values()].map(({ endsAtUs, told }) => (told.phase === "Over" ? Infinity : endsAtUs));
    return Math.min(Infinity, ...ends, ...this.#restarts.values());
  }

  /** All Faults, with their phases. */
  get faults(): readonly { readonly metadata: KubeObject["metadata"]; readonly phase: string }[] {
    return [...this.#tracked.values()].map(({ metadata, told }) => ({ metadata, phase: told.phase }));
  }

  /** Ends the Fault of this name, even if no API server can delete it. */
  end(name: string): void {
    for (const tracked of this.#tracked.values())
      if (tracked.metadata.name === name && tracked.told.phase !== "Over")
        this.#end(tracked, "it was ended in the page");
  }

  /** Looks at the objects, and ends what is over. */
  step(): void {
    const cluster = this.#cluster;
    const { now } = cluster.world;
    for (const [crash, atUs] of this.#restarts)
      if (atUs <= now) {
        this.#restarts.delete(crash);
        cluster.driver.heal(crash);
      }
    for (const tracked of this.#tracked.values())
      if (tracked.endsAtUs <= now) this.#end(tracked, "it has lasted as long as it should");
    // Nobody can have deleted anything while there is no API server.
    if (!cluster.isReachable) return;
    this.#reconcileFaults(cluster.objects(`faults.${CONTROL_API_GROUP}`));
    this.#reconcileClocks(cluster.objects(`clocks.${CONTROL_API_GROUP}`));
  }

  #interceptors(): readonly RequestInterceptor[] {
    return [...this.#tracked.values()].flatMap(({ interceptor, told }) =>
      interceptor === null || told.phase === "Over" ? [] : [interceptor],
    );
  }

  // ---- Faults

  #reconcileFaults(faults: readonly KubeObject[]): void {
    if (faults.length === 0 && this.#tracked.size === 0) return;
    const uids = new Set(faults.map(({ metadata }) => metadata.uid!));
    for (const [uid, tracked] of this.#tracked)
      if (!uids.has(uid)) {
        this.#end(tracked, "");
        this.#tracked.delete(uid);
      }
    for (const fault of faults) {
      const { uid = "" } = fault.metadata;
      const known = this.#tracked.get(uid);
      if (known?.spec !== specText(fault)) {
        if (known !== undefined) this.#end(known, "");
        this.#tracked.set(uid, this.#begin(fault));
      }
      const tracked = this.#tracked.get(uid)!;
      if (tracked.interceptor !== null) this.#countIntercepted(tracked, tracked.interceptor);
      this.#writeStatus("faults", fault, tracked.told);
    }
  }

  #begin(fault: KubeObject): TrackedFault {
    const cluster = this.#cluster;
    const { now } = cluster.world;
    cluster.causedAt = now;
    const tracked = {
      metadata: fault.metadata,
      spec: specText(fault),
      injected: null,
      interceptor: null,
      endsAtUs: Number.POSITIVE_INFINITY,
    };
    const refused = (message: string): TrackedFault => ({ ...tracked, told: { phase: "Refused", message } });
    const read = specOf(FaultSpec, fault);
    if (typeof read === "string") return refused(read);
    try {
      const faults = toSimulatorFaults(cluster, read);
      const seconds = read.seconds ?? secondsOf(read.simulated);
      const endsAtUs = seconds === undefined ? Number.POSITIVE_INFINITY : now + seconds * SECOND_US;
      if (faults.length > 0) {
        const injected = cluster.driver.injectSimulated(faults);
        const struck = injected.targets;
        this.#faulted(struck, false);
        const phase = struck.length > 0 ? "Active" : "Waiting";
        const message = struck.length > 0 ? "" : "it has found no target yet";
        return { ...tracked, injected, endsAtUs, told: { phase, message, struck } };
      }
      const interceptor = new RequestInterceptor(cluster, read, (server, after) => this.#crash(server, after));
      return { ...tracked, interceptor, endsAtUs, told: { phase: "Active", message: "" } };
    } catch (error) {
      if (error instanceof UnknownTargetError) return refused(error.message);
      throw error;
    }
  }

  #end(tracked: TrackedFault, message: string): void {
    if (tracked.told.phase === "Over") return;
    if (tracked.injected !== null) {
      this.#cluster.driver.heal(tracked.injected);
      this.#faulted(tracked.injected.targets, true);
    }
    tracked.told = { ...tracked.told, phase: "Over", message };
    this.#cluster.causedAt = this.#cluster.world.now;
  }

  #crash(server: string, seconds: number): void {
    const { driver, world } = this.#cluster;
    this.#restarts.set(driver.inject("processDown", { process: server }), world.now + seconds * SECOND_US);
  }

  #countIntercepted(tracked: TrackedFault, interceptor: RequestInterceptor): void {
    if (tracked.told.phase === "Over" || interceptor.times === 0) return;
    const message = `it has affected ${pluralize(interceptor.times, "request")}`;
    tracked.told = { phase: interceptor.isOver ? "Over" : "Active", message };
  }

  // ---- Time

  #reconcileClocks(clocks: readonly KubeObject[]): void {
    this.passing = null;
    const byUid = new Map(clocks.map((clock) => [clock.metadata.uid!, clock]));
    for (const uid of this.#clocks.keys()) if (!byUid.has(uid)) this.#clocks.delete(uid);
    const { now } = this.#cluster.world;
    for (const uid of byUid.keys())
      if (!this.#clocks.has(uid)) this.#clocks.set(uid, { sinceUs: now, told: { phase: "Active", message: "" } });
    // The newest one counts.
    const inOrder = [...this.#clocks.keys()].reverse().map((uid) => byUid.get(uid)!);
    for (const clock of inOrder) {
      const read = specOf(ClockSpec, clock);
      if (typeof read === "string") this.#writeStatus("clocks", clock, { phase: "Refused", message: read });
      else if (read.pass !== undefined) this.#writeStatus("clocks", clock, this.#letPass(clock, read.pass));
      else {
        const isFirst = this.passing === null;
        if (isFirst)
          this.passing = read.speed === undefined ? { kind: "paused" } : { kind: "speed", speed: read.speed };
        this.#writeStatus("clocks", clock, {
          phase: isFirst ? "Active" : "Waiting",
          message: isFirst ? "" : "another one counts",
        });
      }
    }
  }

  #letPass(clock: KubeObject, { seconds, until }: NonNullable<ClockSpec["pass"]>): ControlStatus {
    const { world } = this.#cluster;
    const pass = this.#clocks.get(clock.metadata.uid!)!;
    if (pass.told.phase === "Over") return pass.told;
    const untilUs = pass.sinceUs + seconds * SECOND_US;
    const isReached = until !== undefined && this.#hasCondition(until);
    if (isReached || world.now >= untilUs) {
      const passed = `${((world.now - pass.sinceUs) / SECOND_US).toFixed(1)} s have passed`;
      const missed = until === undefined || isReached ? "" : `, and ${until.name} is not ${until.condition}`;
      pass.told = { phase: "Over", message: passed + missed };
      return pass.told;
    }
    this.passing ??= { kind: "pass", untilUs };
    return pass.told;
  }

  #hasCondition(until: NonNullable<NonNullable<ClockSpec["pass"]>["until"]>): boolean {
    const { resource, namespace, name, condition } = until;
    const found = this.#cluster
      .objects<KubeObject & { readonly status?: { readonly conditions?: readonly Condition[] } }>(resource)
      .find(({ metadata }) => metadata.name === name && (metadata.namespace ?? namespace) === namespace);
    return isConditionTrue(found?.status?.conditions, condition);
  }

  /** Whether clients feel a fault themselves. If the cluster skipped ahead, it would be over before they notice. */
  get isFelt(): boolean {
    return [...this.#tracked.values()].some(
      ({ told, interceptor }) =>
        told.phase === "Active" && (told.struck?.includes(CLIENTS) === true || (interceptor?.lagUs("") ?? 0) > 0),
    );
  }

  /** Writes the status of an object, if it says something else. */
  #writeStatus(plural: string, object: KubeObject, told: ControlStatus): void {
    const { status } = object as { readonly status?: Partial<ControlStatus> };
    const { phase, message, struck = [] } = told;
    const isCurrent =
      status?.phase === phase && status.message === message && (status.struck ?? []).join() === struck.join();
    if (isCurrent) return;
    const { uid = "", name } = object.metadata;
    if (this.#cluster.clockUs() < (this.#retriesAt.get(uid) ?? 0)) return;
    // Not again before there is an answer, or a while after a failure.
    this.#retriesAt.set(uid, Number.POSITIVE_INFINITY);
    const patch = { status: { phase, message, struck } };
    const at = { resource: `${plural}.${CONTROL_API_GROUP}`, namespace: "", name, subresource: "status" } as const;
    this.#cluster.note({ verb: "patch", ...at, type: "merge", patch, dryRun: false }, (answer) => {
      this.#retriesAt.set(uid, answer?.kind === "object" ? 0 : this.#cluster.clockUs() + SECOND_US);
    });
  }
}

/**
 * The faults of the simulator that a Fault stands for. None if it affects only the requests of clients.
 *
 * @throws UnknownTargetError
 */
export function toSimulatorFaults({ driver }: ServedCluster, spec: FaultSpec): readonly Fault[] {
  const kind = (Object.keys(CLUSTER_FAULTS) as (keyof ClusterFaults)[]).find((name) => spec[name] !== undefined);
  return kind === undefined ? [spec.simulated ?? []].flat() : simulatorFaultsOf(driver, kind, spec[kind]);
}

function specText(object: KubeObject): string {
  return JSON.stringify((object as { readonly spec?: object }).spec ?? {});
}

/** The spec of an object, or what is wrong with it. It has to have one field beside `seconds`. */
function specOf<S extends typeof FaultSpec | typeof ClockSpec>(schema: S, object: KubeObject): S["Type"] | string {
  const given = (object as { readonly spec?: object }).spec ?? {};
  const checked = validate(schema, given) as Validated<S["Type"]>;
  if (checked.kind === "flawed") {
    const { path, message } = checked.flaws[0]!;
    return `spec.${renderPath(path)}: ${message}`;
  }
  const kinds = Object.keys(given).filter((key) => key !== "seconds");
  const names = Object.keys(schema.fields).filter((key) => key !== "seconds");
  return kinds.length === 1 ? checked.value : `spec: expected one of ${names.join(", ")}`;
}

function secondsOf(fault: FaultSpec["simulated"]): number | undefined {
  if (fault === undefined) return undefined;
  const ms = "downMs" in fault ? fault.downMs : "durationMs" in fault ? fault.durationMs : 0;
  return ms === 0 ? undefined : ms / 1000;
}
