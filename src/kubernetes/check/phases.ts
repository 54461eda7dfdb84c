import type { Lease } from "../../../models/machinery/kinds/index.ts";
import { displayName } from "../cluster/driver/names.ts";
import type { IncidentResult, ServiceFigures, WorkloadFigures } from "./result.ts";
import type { Trial } from "./trial.ts";
import { totalDowntime } from "./worst.ts";

/** The incidents in which the cluster learns only from missing heartbeats that a node is gone. */
export const SILENT_NODES: readonly string[] = ["node-lost", "node-cut-off", "zone-lost"];

/** Nodes report every ten seconds. */
export const HEARTBEAT_MS = 10_000;

/** A disk leaves a node after its next report, so an incident is tried at several times between two. */
export const PHASES_MS: readonly number[] = [0, 3300, 6700];

/** The time until these nodes have just sent a heartbeat. If they fall silent then, the cluster notices it last. */
export function untilHeartbeatMs(steady: Trial, nodes: readonly string[]): number {
  const trial = steady.copy();
  const renewals = () =>
    trial
      .objects<Lease>("leases")
      .flatMap(({ metadata, spec }) => (nodes.includes(metadata.name) ? [spec?.renewTime] : []));
  const before = renewals();
  trial.cluster.runUntil(() => renewals().every((time, i) => time !== before[i]), 2 * HEARTBEAT_MS);
  return trial.nowMs - steady.nowMs;
}

/**
 * Adds the best figures to those of nodes that fell silent just after a heartbeat. Had they done so just before the
 * next one, the cluster would have seen and done the same, so only the first ten seconds drop out.
 *
 * @param early the figures after those seconds
 * @param endSeconds when the nodes come back, which does not depend on heartbeats
 */
export function withBestPhase(
  result: IncidentResult,
  early: readonly ServiceFigures[],
  endSeconds: number,
): IncidentResult {
  const less = (seconds: number, by: number) => Math.max(0, Math.round(10 * (seconds - by)) / 10);
  const isEarlier = (seconds: number | null) =>
    seconds === null || (seconds > HEARTBEAT_MS / 1000 && seconds < endSeconds);
  const recovery = ({ recoveredAfterSeconds: seconds }: ServiceFigures | WorkloadFigures) => ({
    recoveredAfterSecondsMin: seconds !== null && isEarlier(seconds) ? less(seconds, HEARTBEAT_MS / 1000) : seconds,
  });
  return {
    ...result,
    services: result.services.map((one, i) => ({
      ...one,
      outageSecondsMin: less(
        one.outageSeconds,
        isEarlier(one.recoveredAfterSeconds) ? (early[i]?.outageSeconds ?? 0) : 0,
      ),
      ...recovery(one),
    })),
    workloads: result.workloads.map((one) => ({ ...one, ...recovery(one) })),
  };
}

/** Merges several phases: the worst of each figure with the best beside it, and the timeline of the worst phase. */
export function worstOfPhases(results: readonly IncidentResult[]): IncidentResult {
  const [first, ...others] = results as readonly [IncidentResult, ...IncidentResult[]];
  if (others.length === 0) return first;
  const worst = results.reduce((one, other) => (totalDowntime(other, 1) > totalDowntime(one, 1) ? other : one));
  return {
    ...worst,
    blocked: results.find(({ blocked }) => blocked.length > worst.blocked.length)?.blocked ?? worst.blocked,
    services: worst.services.map((figures, i) => {
      const all = results.map(({ services }) => services[i]!);
      const outages = all.map(({ outageSeconds }) => outageSeconds);
      return {
        ...figures,
        outageSeconds: Math.max(...outages),
        outageSecondsMin: Math.min(...outages),
        failedShare: Math.max(...all.map(({ failedShare }) => failedShare)),
        failingSeconds: Math.max(...all.map(({ failingSeconds = 0 }) => failingSeconds)),
        ...(all.some((one) => one.podFailingSeconds !== undefined)
          ? { podFailingSeconds: Math.max(...all.map((one) => one.podFailingSeconds ?? one.failingSeconds ?? 0)) }
          : {}),
        failedShareMax: Math.max(...all.map(({ failedShareMax = 0 }) => failedShareMax)),
        ...recoveryOf(all),
        ...all.reduce(endOf, {}),
      };
    }),
    workloads: worst.workloads.map((figures, i) => {
      const all = results.map(({ workloads }) => workloads[i]!);
      const longest = all.reduce(
        (one, other) => (other.belowWantedSeconds > one.belowWantedSeconds ? other : one),
        figures,
      );
      return {
        ...longest,
        readyMin: Math.min(...all.map(({ readyMin }) => readyMin)),
        belowWantedSeconds: Math.max(...all.map(({ belowWantedSeconds }) => belowWantedSeconds)),
        ...recoveryOf(all),
      };
    }),
  };
}

/** The worst end and all causes. */
function endOf(
  known: Partial<ServiceFigures>,
  { failedShareAtEnd, causedBy }: ServiceFigures,
): Partial<ServiceFigures> {
  const causes = new Map([...(known.causedBy ?? []), ...(causedBy ?? [])].map((one) => [displayName(one), one]));
  return {
    ...known,
    ...(failedShareAtEnd === undefined
      ? {}
      : { failedShareAtEnd: Math.max(failedShareAtEnd, known.failedShareAtEnd ?? 0) }),
    ...(causes.size === 0 ? {} : { causedBy: [...causes.values()] }),
  };
}

function recoveryOf(all: readonly (ServiceFigures | WorkloadFigures)[]) {
  const seconds = all.map(({ recoveredAfterSeconds }) => recoveredAfterSeconds);
  const known = seconds.filter((value) => value !== null);
  return {
    recoveredAfterSeconds: known.length < seconds.length ? null : Math.max(...known),
    recoveredAfterSecondsMin: known.length === 0 ? null : Math.min(...known),
  };
}
