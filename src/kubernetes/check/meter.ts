import { mapFirst } from "../../../models/kernel/index.ts";
import type { KubeObject, Pod } from "../../../models/machinery/kinds/index.ts";
import { LoadBalancers } from "../cluster/driver/balancers.ts";
import { hasBackends } from "../cluster/driver/ingress.ts";
import { displayName, type ObjectName, objectNameOf } from "../cluster/driver/names.ts";
import { type EntryPoint, Reachability, type RoutedCluster } from "../cluster/driver/reachability.ts";
import { podsByWorkload } from "../cluster/driver/workloads.ts";
import { bringsWorkTo } from "./application/guesses/service-roles.ts";
import { type Application, type Program, withoutNeeds } from "./application/index.ts";
import { RequestPaths } from "./application/request-paths.ts";
import { serviceKey } from "./application/selection.ts";
import { runsOnce } from "./application/simulation.ts";
import type { FailureFigures, ServiceFigures, WorkloadFigures } from "./result.ts";
import type { Trial } from "./trial.ts";
import { failuresOf } from "./worst.ts";

export interface MeasuredWorkload {
  readonly object: KubeObject;
  readonly name: ObjectName;
  readonly wanted: number;
  readonly program: Program;
}

/** The services that answered, and the workloads that had all their pods, before an incident. */
export interface MeasuredSubjects {
  /** The Services and Ingresses that are measured. */
  readonly services: readonly EntryPoint[];
  /** The ports or backends on which each entry point is measured. */
  readonly ports: ReadonlyMap<EntryPoint, readonly string[]>;
  readonly workloads: readonly MeasuredWorkload[];
  readonly application: Application;
}

/**
 * Tracks a value over time, and measures how long it is below its full value. Each sample holds until the next one.
 * Times are in seconds.
 */
class Series {
  value: number;
  lowest: number;
  secondsBelow = 0;
  secondsAtZero = 0;
  /** The time below the full value, weighted by the fraction that was missing. */
  secondsMissing = 0;
  readonly #full: number;
  #at = 0;
  #first = -1;
  #last = 0;

  constructor(full: number) {
    this.#full = this.value = this.lowest = full;
  }

  add(at: number, value = this.value): void {
    const seconds = at - this.#at;
    if (!this.isFull) {
      this.secondsBelow += seconds;
      if (this.value === 0) this.secondsAtZero += seconds;
      this.secondsMissing += (seconds * (this.#full - this.value)) / this.#full;
      this.#last = at;
    }
    if (value < this.#full && this.#first < 0) this.#first = at;
    this.lowest = Math.min(this.lowest, value);
    this.value = value;
    this.#at = at;
  }

  get isFull(): boolean {
    return this.value >= this.#full;
  }

  /**
   * The average fraction by which the tracked value, such as the share of answered requests, fell short of its full
   * value, from the first time that it did until the last.
   */
  get missingShare(): number {
    return this.secondsMissing === 0 ? 0 : Math.round((1000 * this.secondsMissing) / (this.#last - this.#first)) / 1000;
  }

  get recoveredAfterSeconds(): number | null {
    return this.isFull ? rounded(this.#last) : null;
  }
}

/** Rounds seconds up to a tenth, so that a shorter time still counts. */
function rounded(seconds: number): number {
  return Math.ceil(Math.round(seconds * 1_000_000) / 100_000) / 10;
}

/** The downtime and lost requests that one workload has caused a service, in seconds of the service's whole traffic. */
interface Blame {
  downSeconds: number;
  lostSeconds: number;
}

function worstFirst(causes: ReadonlyMap<KubeObject, Blame>): readonly ObjectName[] {
  return [...causes]
    .sort(([, a], [, b]) => b.downSeconds - a.downSeconds || b.lostSeconds - a.lostSeconds)
    .map(([object]) => objectNameOf(object));
}

/**
 * Returns a view of the cluster without the proxies that have not written their rules yet. Until its proxy has done so,
 * a freshly booted node has no clients and fails health checks.
 */
function withSyncedProxies(trial: Trial): RoutedCluster {
  const { world, lost } = trial;
  const proxies = new Set(trial.proxies);
  for (const { id, state } of world.processes)
    if (state?.kind === "proxy" && mapFirst(state.kernel.rules, "") === undefined) proxies.delete(id);
  // Without any proxy, requests would go straight to the endpoints.
  return proxies.size === 0 ? trial : { world, lost, proxies, objects: (resource) => trial.objects(resource) };
}

class Balancers extends LoadBalancers {
  #skipped: ReadonlySet<string> | null = null;

  /** Runs `measure` as if the load balancers already knew that these nodes are down, and returns its result. */
  without<T>(nodes: ReadonlySet<string>, measure: () => T): T {
    this.#skipped = nodes;
    const result = measure();
    this.#skipped = null;
    return result;
  }

  override uses(service: string, node: string, isUseful: boolean, nowMs: number): boolean {
    return !this.#skipped?.has(node) && super.uses(service, node, isUseful, nowMs);
  }
}

/** Measures the requests to all services under one set of dependencies. */
class RequestMeter {
  readonly #entryPoints: readonly EntryPoint[];
  readonly #services: readonly Series[];
  /** The share of answered requests for each service, not counting requests that load balancers send to lost nodes. */
  readonly #servicesAtPods: readonly Series[];
  readonly #paths: RequestPaths;
  /** For each service, the workloads that caused its requests to fail. */
  readonly #causes: readonly Map<KubeObject, Blame>[];
  /**
   * For each workload and service whose requests it made fail at the last sample: the running totals of that damage,
   * and the share of the service's requests that were answered. The time until the next sample is charged to those
   * totals.
   */
  #blamed: (readonly [Blame, number])[] = [];
  #blamedAt = 0;

  constructor({ services, application }: MeasuredSubjects, countsWeak: boolean | "likely") {
    this.#entryPoints = services;
    this.#paths = new RequestPaths(services, application, countsWeak);
    this.#causes = services.map(() => new Map());
    this.#services = services.map(() => new Series(1));
    this.#servicesAtPods = services.map(() => new Series(1));
  }

  /**
   * @param own for each service, the share of requests that reach a listening program
   * @param atPods the same without the requests that load balancers send to lost nodes
   */
  sample(at: number, own: readonly number[], atPods: readonly number[], outvoted: readonly KubeObject[]): void {
    for (const [i, { share }] of this.#paths.outcomes(atPods, outvoted).entries())
      this.#servicesAtPods[i]!.add(at, share);
    this.#chargeUntil(at);
    this.#blamed = [];
    for (const [i, { share, causes }] of this.#paths.outcomes(own, outvoted).entries()) {
      this.#services[i]!.add(at, share);
      if (share >= 1) continue;
      for (const cause of causes)
        this.#blamed.push([this.#causes[i]!.getOrInsert(cause, { downSeconds: 0, lostSeconds: 0 }), share]);
    }
  }

  goOn(at: number): void {
    this.#chargeUntil(at);
    for (const series of [...this.#services, ...this.#servicesAtPods]) series.add(at);
  }

  #chargeUntil(at: number): void {
    for (const [blame, share] of this.#blamed) {
      blame.lostSeconds += (at - this.#blamedAt) * (1 - share);
      if (share === 0) blame.downSeconds += at - this.#blamedAt;
    }
    this.#blamedAt = at;
  }

  get shares(): readonly number[] {
    return this.#services.map(({ value }) => value);
  }

  get figures(): readonly ServiceFigures[] {
    return this.#entryPoints.map((service, i) => {
      const { namespace, name } = objectNameOf(service);
      const { secondsAtZero, secondsBelow, lowest, missingShare, recoveredAfterSeconds, value } = this.#services[i]!;
      const podFailingSeconds = rounded(this.#servicesAtPods[i]!.secondsBelow);
      return {
        ...(hasBackends(service) ? { kind: service.kind } : {}),
        namespace,
        name,
        outageSeconds: rounded(secondsAtZero),
        failedShare: missingShare,
        failingSeconds: rounded(secondsBelow),
        ...(podFailingSeconds < rounded(secondsBelow) ? { podFailingSeconds } : {}),
        lostSeconds: missingShare === 0 ? 0 : rounded(this.#services[i]!.secondsMissing),
        failedShareMax: missingShare === 0 ? 0 : Math.round((1 - lowest) * 1000) / 1000,
        recoveredAfterSeconds,
        ...(recoveredAfterSeconds === null ? { failedShareAtEnd: Math.round((1 - value) * 1000) / 1000 } : {}),
        ...(missingShare === 0 ? {} : { causedBy: worstFirst(this.#causes[i]!) }),
      };
    });
  }
}

/** Measures services and workloads during an incident. */
export class OutageMeter {
  readonly #watched: MeasuredSubjects;
  readonly #requests: RequestMeter;
  /** The same with the dependencies that are only weak guesses. */
  readonly #guessedRequests: RequestMeter;
  /** The same with only the likely ones among those guesses. */
  readonly #likelyRequests: RequestMeter;
  /** The same without any dependency. */
  readonly #ownRequests: RequestMeter;
  readonly #meters: readonly RequestMeter[];
  readonly #workloads: readonly Series[];
  readonly #startMs: number;
  readonly #balancers: Balancers;
  /** The workloads that had lost their quorum at the last sample. */
  outvoted: readonly KubeObject[] = [];
  #byWorkload: ReadonlyMap<string, readonly Pod[]> = new Map();
  #listensAtMs = Number.POSITIVE_INFINITY;
  #reach: Reachability | null = null;
  #pods: readonly Pod[] = [];

  constructor(watched: MeasuredSubjects, startMs: number) {
    this.#watched = watched;
    this.#startMs = startMs;
    const { application } = watched;
    this.#balancers = new Balancers((ingress) => 1000 * (application.endpointDelays.get(ingress)?.value ?? 0));
    this.#requests = new RequestMeter(watched, false);
    const needs = [...application.programs.values()].flatMap((program) => program.needs);
    this.#guessedRequests = needs.some(({ isWeak }) => isWeak) ? new RequestMeter(watched, true) : this.#requests;
    this.#likelyRequests = needs.some(({ isLikely }) => isLikely)
      ? new RequestMeter(watched, "likely")
      : this.#requests;
    this.#ownRequests = needs.some(({ isWeak }) => !isWeak)
      ? new RequestMeter({ ...watched, application: withoutNeeds(application) }, false)
      : this.#requests;
    this.#meters = [...new Set([this.#requests, this.#guessedRequests, this.#likelyRequests, this.#ownRequests])];
    this.#workloads = watched.workloads.map(({ wanted }) => new Series(wanted));
  }

  sample(trial: Trial): void {
    const { pods, lost } = trial;
    const at = (trial.nowMs - this.#startMs) / 1000;
    const reach = new Reachability(withSyncedProxies(trial), this.#reach);
    this.#reach = reach;
    this.#balancers.changesAtMs = Number.POSITIVE_INFINITY;
    // Most changes are in the rules of a proxy.
    const isSame =
      reach.hasSamePrograms &&
      trial.nowMs < this.#listensAtMs &&
      pods.length === this.#pods.length &&
      pods.every((pod, i) => pod === this.#pods[i]);
    this.#pods = pods;
    if (isSame) for (const series of this.#workloads) series.add(at);
    else this.#sampleWorkloads(trial, reach, at);
    const { services, ports } = this.#watched;
    const shareOf = (service: EntryPoint) => reach.answeredShare(service, this.#balancers, ports.get(service));
    const own = services.map(shareOf);
    const atPods = this.#balancers.without(lost, () =>
      own.map((share, i) => (share === 1 || lost.size === 0 ? share : shareOf(services[i]!))),
    );
    for (const meter of this.#meters) meter.sample(at, own, atPods, this.outvoted);
  }

  #sampleWorkloads(trial: Trial, reach: Reachability, at: number): void {
    const byWorkload = podsByWorkload(trial, this.#pods);
    this.#byWorkload = byWorkload;
    this.#listensAtMs = reach.nextListensAtMs;
    this.outvoted = this.#watched.workloads.flatMap(({ object, program }) => {
      const quorum = program.quorum?.value;
      const members = quorum?.workloads.flatMap((one) => byWorkload.get(one) ?? []) ?? [];
      return members.filter((pod) => reach.isListening(pod)).length < (quorum?.majority ?? 0) ? [object] : [];
    });
    for (const [i, { name, wanted }] of this.#watched.workloads.entries()) {
      const working = (byWorkload.get(displayName(name)) ?? []).filter((pod) => reach.isWorking(pod)).length;
      // Nobody misses the pod of a DaemonSet on a node that is lost.
      const exempt = name.kind === "DaemonSet" ? trial.lost.size : 0;
      this.#workloads[i]!.add(at, Math.min(wanted, working + exempt));
    }
  }

  /**
   * The next time at which the share of answered requests can change without any event in the cluster, because a load
   * balancer or ingress controller catches up, or a program begins or ceases to listen.
   */
  get dueAtMs(): number {
    return Math.min(this.#balancers.changesAtMs, this.#listensAtMs);
  }

  /** The pods that a workload had at the last sample. */
  podsOf(workload: ObjectName): readonly Pod[] {
    return this.#byWorkload.get(displayName(workload)) ?? [];
  }

  /** Extends the last sample up to `nowMs`. Call it when nothing has changed since that sample. */
  goOn(nowMs: number): void {
    const at = (nowMs - this.#startMs) / 1000;
    for (const meter of this.#meters) meter.goOn(at);
    for (const series of this.#workloads) series.add(at);
  }

  /** Ends all outages at `nowMs`, so that those of a run that is cut short do not count as endless. */
  cutShort(nowMs: number): void {
    const at = (nowMs - this.#startMs) / 1000;
    const whole = this.#watched.services.map(() => 1);
    for (const meter of this.#meters) meter.sample(at, whole, whole, []);
    for (const [i, { wanted }] of this.#watched.workloads.entries()) this.#workloads[i]!.add(at, wanted);
  }

  /** Whether all services and workloads are at their full values, as before the incident. */
  get isWhole(): boolean {
    return this.shares.every((share) => share >= 1) && this.#workloads.every(({ isFull }) => isFull);
  }

  /** The share of requests to each service that were answered at the last sample. */
  get shares(): readonly number[] {
    return this.#requests.shares;
  }

  get services(): readonly ServiceFigures[] {
    const guessed = this.#guessedRequests.figures;
    const alone = this.#ownRequests.figures;
    const withLikely = this.#likelyRequests.figures;
    return this.#requests.figures.map((figures, i) => {
      const known = figures.causedBy?.map(displayName) ?? [];
      const perhapsCausedBy = guessed[i]!.causedBy?.filter((one) => !known.includes(displayName(one))) ?? [];
      const own = failuresOf(alone[i]!);
      const likely = failuresOf(withLikely[i]!);
      const isSame = (other: FailureFigures) => JSON.stringify(other) === JSON.stringify(failuresOf(figures));
      return {
        ...figures,
        ...(perhapsCausedBy.length === 0 ? {} : { perhapsCausedBy }),
        ...(isSame(own) ? {} : { own }),
        ...(isSame(likely) ? {} : { likely: { ...likely, causedBy: withLikely[i]!.causedBy ?? [] } }),
      };
    });
  }

  get workloads(): readonly Omit<WorkloadFigures, "decidedBy">[] {
    const { services, workloads, application } = this.#watched;
    const providers = services.flatMap((one) =>
      hasBackends(one) ? [] : (application.providers.get(serviceKey(one)) ?? []),
    );
    return workloads.map(({ name, wanted, program: { object } }, i) => {
      const hasNoService = !runsOnce(object) && !providers.some((one) => bringsWorkTo(object, one));
      const { lowest, value, secondsAtZero, secondsBelow, recoveredAfterSeconds } = this.#workloads[i]!;
      return {
        ...name,
        wanted,
        readyMin: lowest,
        belowWantedSeconds: rounded(secondsBelow),
        recoveredAfterSeconds,
        downSeconds: rounded(secondsAtZero),
        ...(value === 0 && { isDownAtEnd: true }),
        ...(hasNoService && { hasNoService }),
      };
    });
  }
}
