import { displayName, type ObjectName } from "../cluster/driver/names.ts";
import type { FailureFigures, IncidentResult, ServiceFigures, WorkloadFigures } from "./result.ts";

/** The figures of one service or workload in each incident, taken from that incident's worst target. */
export interface WorstFigures<F> {
  readonly name: string;
  readonly byIncident: ReadonlyMap<string, F>;
}

type Figures = { readonly services: ServiceFigures; readonly workloads: WorkloadFigures };

/** Returns the worst figures of each service or workload in each incident, over all of the incident's targets. */
export function worstFiguresOf<K extends keyof Figures>(
  incidents: readonly IncidentResult[],
  of: K,
): readonly WorstFigures<Figures[K]>[] {
  const all = new Map<string, Map<string, Figures[K]>>();
  for (const result of incidents)
    for (const figures of result[of] as readonly Figures[K][]) {
      const known = all.getOrInsert(subjectName(figures), new Map());
      const worst = known.get(result.incident);
      if (worst === undefined || isWorse(badness(figures), badness(worst))) known.set(result.incident, figures);
    }
  return [...all].map(([name, byIncident]) => ({ name, byIncident }));
}

/**
 * Returns the name under which figures are reported: `shop/web` for a Service, and a name with the kind, such as
 * `Ingress shop/web` or `Deployment shop/web`, for everything else.
 */
export function subjectName(figures: ServiceFigures | WorkloadFigures): string {
  return figures.kind === undefined ? `${figures.namespace}/${figures.name}` : displayName(figures as ObjectName);
}

/** Returns the display name for a name from {@link subjectName}. */
export function subjectOf(service: string): string {
  return service.includes(" ") ? service : `Service ${service}`;
}

/** Returns a service's figures without its name and causes. */
export function failuresOf(figures: ServiceFigures): FailureFigures {
  const { kind, namespace, name, causedBy, perhapsCausedBy, own, likely, ...failures } = figures;
  return failures;
}

/** Returns the figures that a service would have if its dependencies had answered all the time. */
export function ownFiguresOf(figures: ServiceFigures): ServiceFigures {
  return withFailures(figures, figures.own);
}

/** Returns the figures that a service has if its likely dependencies are real. */
export function likelyFiguresOf(figures: ServiceFigures): ServiceFigures {
  return withFailures(figures, figures.likely);
}

/** Returns the display names of the workloads that make a service fail only if its likely dependencies are real. */
export function likelyCausesOf({ likely, causedBy = [] }: ServiceFigures): readonly string[] {
  return (likely?.causedBy ?? []).map(displayName).filter((name) => !causedBy.map(displayName).includes(name));
}

function withFailures(figures: ServiceFigures, failures: FailureFigures | undefined): ServiceFigures {
  const { kind, namespace, name } = figures;
  return failures === undefined ? figures : { ...(kind === undefined ? {} : { kind }), namespace, name, ...failures };
}

/** Returns a workload's time without a ready pod, in the form of a service's downtime. */
export function downtimeOf({ kind, namespace, name, downSeconds = 0, isDownAtEnd }: WorkloadFigures): ServiceFigures {
  return {
    kind,
    namespace,
    name,
    outageSeconds: downSeconds,
    failedShare: Number(downSeconds > 0),
    recoveredAfterSeconds: isDownAtEnd ? null : downSeconds,
  };
}

/** Returns the rows of the downtime table: the services, and then the workloads that have no Service. */
export function downtimeRowsOf(incidents: readonly IncidentResult[]): readonly WorstFigures<ServiceFigures>[] {
  const extended = incidents.map((result) => ({
    ...result,
    services: [...result.services, ...result.workloads.filter(({ hasNoService }) => hasNoService).map(downtimeOf)],
  }));
  return worstFiguresOf(extended, "services");
}

/** Compares the figures of services for sorting, the worst first. */
export function worseFirst(one: ServiceFigures, other: ServiceFigures): number {
  return Number(isWorse(badness(other), badness(one))) - Number(isWorse(badness(one), badness(other)));
}

/** Whether a service still answered nothing when the run ended. */
export function isSilentForever(figures: ServiceFigures): boolean {
  const { outageSeconds, recoveredAfterSeconds, failedShareAtEnd = 1 } = figures;
  return outageSeconds > 0 && recoveredAfterSeconds === null && failedShareAtEnd === 1;
}

/** Returns a sort key that says how bad the figures are, with the most important number first. */
function badness(figures: ServiceFigures | WorkloadFigures): readonly number[] {
  const isForEver = Number(figures.recoveredAfterSeconds === null);
  if (!("outageSeconds" in figures)) return [isForEver, figures.belowWantedSeconds, figures.wanted - figures.readyMin];
  const { outageSeconds, failedShare, failedShareMax = failedShare, failingSeconds = 0 } = figures;
  return [Number(isSilentForever(figures)), isForEver, outageSeconds, failingSeconds * failedShareMax, failedShare];
}

function isWorse(one: readonly number[], other: readonly number[]): boolean {
  const at = one.findIndex((value, i) => value !== other[i]);
  return at >= 0 && one[at]! > other[at]!;
}

/**
 * Returns the total seconds of downtime that an incident causes for all services and workloads.
 *
 * @param perSilence the number of seconds with too few pods that count as much as one second without answers
 */
export function totalDowntime({ services, workloads }: IncidentResult, perSilence: number): number {
  const silent = services.reduce((sum, { outageSeconds, failedShare }) => sum + outageSeconds + failedShare, 0);
  return silent + workloads.reduce((sum, { belowWantedSeconds }) => sum + belowWantedSeconds, 0) / perSilence;
}

/** The worst value of each figure for one service in one incident. The values may come from different targets. */
export interface PeakFigures {
  /** The name of the service, such as `shop/web` or `Ingress shop/web`. */
  readonly service: string;
  readonly incident: string;
  /** The longest outage. Infinity if the service never recovers. */
  readonly outageSeconds: number;
  readonly failedShare: number;
  /** The longest time until recovery. Infinity if the service never recovers. */
  readonly recoveredAfterSeconds: number;
  /** Set if `service` is a workload. Its outage is the time without a ready pod, and it recovers with all its pods. */
  readonly workload?: { readonly hasNoService: boolean };
}

/** Returns the peaks of the services, and then those of the workloads. */
export function allPeaksOf(incidents: readonly IncidentResult[]): readonly PeakFigures[] {
  const measured = incidents.flatMap(({ incident, workloads }) =>
    workloads.filter(({ downSeconds }) => downSeconds !== undefined).map((figures) => ({ ...figures, incident })),
  );
  const groups = Map.groupBy(measured, (one) => `${displayName(one)} ${one.incident}`);
  const ofWorkloads = [...groups.values()].map((group) => ({
    service: displayName(group[0]!),
    incident: group[0]!.incident,
    outageSeconds: Math.max(...group.map((one) => (one.isDownAtEnd ? Number.POSITIVE_INFINITY : one.downSeconds!))),
    failedShare: 0,
    recoveredAfterSeconds: Math.max(...group.map((one) => one.recoveredAfterSeconds ?? Number.POSITIVE_INFINITY)),
    workload: { hasNoService: group[0]!.hasNoService === true },
  }));
  return [...peaksOf(incidents), ...ofWorkloads];
}

export function peaksOf(incidents: readonly IncidentResult[]): readonly PeakFigures[] {
  const peaks = new Map<string, PeakFigures>();
  for (const { incident, services } of incidents)
    for (const figures of services) {
      const { failingSeconds, recoveredAfterSeconds } = figures;
      // A share that was rounded to zero still exceeds a limit of zero.
      const failedShare = figures.failedShare || (failingSeconds ? Number.MIN_VALUE : 0);
      const outageSeconds = isSilentForever(figures) ? Number.POSITIVE_INFINITY : figures.outageSeconds;
      const service = subjectName(figures);
      const known = peaks.get(`${service} ${incident}`);
      const recovered = recoveredAfterSeconds ?? Number.POSITIVE_INFINITY;
      peaks.set(`${service} ${incident}`, {
        service,
        incident,
        outageSeconds: Math.max(outageSeconds, known?.outageSeconds ?? 0),
        failedShare: Math.max(failedShare, known?.failedShare ?? 0),
        recoveredAfterSeconds: Math.max(recovered, known?.recoveredAfterSeconds ?? 0),
      });
    }
  return [...peaks.values()];
}
