import type { ObjectName } from "../cluster/driver/names.ts";
import { displayName } from "../cluster/driver/names.ts";
import type { IncidentResult, ServiceFigures, WorkloadFigures } from "./result.ts";

/** The figures of one service or workload, of the worst target of each incident. */
export interface WorstFigures<F> {
  readonly name: string;
  readonly byIncident: readonly (readonly [incident: string, figures: F])[];
}

type Figures = { readonly services: ServiceFigures; readonly workloads: WorkloadFigures };

/** The worst that each incident does to each service or workload, over all its targets. */
export function worstFiguresOf<K extends keyof Figures>(
  incidents: readonly IncidentResult[],
  of: K,
): readonly WorstFigures<Figures[K]>[] {
  const all = new Map<string, Map<string, Figures[K]>>();
  for (const result of incidents)
    for (const figures of result[of] as readonly Figures[K][]) {
      const name = subjectName(figures);
      const known = all.get(name) ?? new Map<string, Figures[K]>();
      const worst = known.get(result.incident);
      if (worst === undefined || isWorse(badness(figures), badness(worst))) known.set(result.incident, figures);
      all.set(name, known);
    }
  return [...all].map(([name, known]) => ({ name, byIncident: [...known] }));
}

/** `shop/web` for a Service, and `Ingress shop/web` or `Deployment shop/web` for everything else. */
export function subjectName(figures: ServiceFigures | WorkloadFigures): string {
  return figures.kind === undefined ? `${figures.namespace}/${figures.name}` : displayName(figures as ObjectName);
}

/** Whether a service still answered nothing when the run ended. */
export function isSilentForever({
  outageSeconds,
  recoveredAfterSeconds,
  failedShareAtEnd = 1,
}: ServiceFigures): boolean {
  return outageSeconds > 0 && recoveredAfterSeconds === null && failedShareAtEnd === 1;
}

/** The most important figure comes first. */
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
 * The seconds that an incident costs all services and workloads together.
 *
 * @param perSilence how many seconds with too few pods count as one without answers
 */
export function totalDowntime({ services, workloads }: IncidentResult, perSilence: number): number {
  const silent = services.reduce((sum, { outageSeconds, failedShare }) => sum + outageSeconds + failedShare, 0);
  return silent + workloads.reduce((sum, { belowWantedSeconds }) => sum + belowWantedSeconds, 0) / perSilence;
}

/** The worst of each figure of a service in an incident. They may come from different targets. */
export interface PeakFigures {
  /** `shop/web` or `Ingress shop/web` */
  readonly service: string;
  readonly incident: string;
  /** Infinity: the service never recovers. */
  readonly outageSeconds: number;
  readonly failedShare: number;
  /** Infinity: never */
  readonly recoveredAfterSeconds: number;
}

export function peaksOf(incidents: readonly IncidentResult[]): readonly PeakFigures[] {
  const peaks = new Map<string, PeakFigures>();
  for (const { incident, services } of incidents)
    for (const figures of services) {
      const { failedShare, recoveredAfterSeconds } = figures;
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
