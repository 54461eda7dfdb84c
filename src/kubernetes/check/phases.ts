import type { Lease } from "../../../models/machinery/kinds/index.ts";
import { displayName } from "../cluster/driver/names.ts";
import type { IncidentResult, ServiceFigures, WorkloadFigures } from "./result.ts";
import type { Trial } from "./trial.ts";
import { failuresOf, likelyFiguresOf, ownFiguresOf, totalDowntime, worseFirst } from "./worst.ts";

/** The incidents in which the cluster learns only from missing heartbeats that a node is gone. */
export const SILENT_NODES: readonly string[] = ["node-lost", "node-cut-off", "zone-lost"];

/** The interval between two heartbeats of a node. */
export const HEARTBEAT_MS = 10_000;

/**
 * The start offsets within a heartbeat interval at which an incident is run. The offset matters because a volume
 * detaches only after its node's next status report.
 */
export const PHASES_MS: readonly number[] = [0, 3300, 6700];

/**
 * Returns the time until the given nodes have just sent a heartbeat. If they fail at that moment, the cluster takes the
 * longest to notice.
 */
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
 * Adds best-case figures to a result in which nodes went silent just after a heartbeat, which is the worst case. If
 * they had gone silent just before the next heartbeat, the cluster would have behaved the same, so the best case only
 * omits the first ten seconds.
 *
 * @param early the figures as measured after those first ten seconds
 * @param endSeconds the time at which the nodes come back, which does not depend on heartbeats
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

/**
 * Merges several runs of one experiment. Keeps the worst and the best value of each figure, and the timeline of the run
 * with the most blocked operations, or else with the most downtime.
 */
export function worstOfPhases(results: readonly IncidentResult[]): IncidentResult {
  const [first, ...others] = results as readonly [IncidentResult, ...IncidentResult[]];
  if (others.length === 0) return first;
  const worst = results.reduce((one, other) => (totalDowntime(other, 1) > totalDowntime(one, 1) ? other : one));
  const { cutShortBecause } = results.find((one) => one.cutShortBecause !== undefined) ?? {};
  return {
    ...(results.find(({ blocked }) => blocked.length > worst.blocked.length) ?? worst),
    ...(cutShortBecause === undefined ? {} : { cutShortBecause }),
    ...(results.some(({ hasMissed }) => hasMissed) && { hasMissed: true }),
    services: worst.services.map((figures, i) => {
      const all = results.map(({ services }) => services[i]!);
      const outages = all.map(({ outageSeconds }) => outageSeconds);
      const sharesAtEnd = all.flatMap(({ failedShareAtEnd }) => failedShareAtEnd ?? []);
      const causes = new Map(all.flatMap(({ causedBy = [] }) => causedBy).map((one) => [displayName(one), one]));
      const withLikely = all.filter(({ likely }) => likely);
      const [worstLikely] = withLikely.toSorted((a, b) => worseFirst(likelyFiguresOf(a), likelyFiguresOf(b)));
      return {
        ...figures,
        outageSeconds: Math.max(...outages),
        outageSecondsMin: Math.min(...outages),
        failedShare: Math.max(...all.map(({ failedShare }) => failedShare)),
        failingSeconds: Math.max(...all.map(({ failingSeconds = 0 }) => failingSeconds)),
        ...(all.some((one) => one.podFailingSeconds !== undefined)
          ? { podFailingSeconds: Math.max(...all.map((one) => one.podFailingSeconds ?? one.failingSeconds ?? 0)) }
          : {}),
        lostSeconds: Math.max(...all.map(({ lostSeconds = 0 }) => lostSeconds)),
        failedShareMax: Math.max(...all.map(({ failedShareMax = 0 }) => failedShareMax)),
        ...recoveryOf(all),
        ...(sharesAtEnd.length > 0 && { failedShareAtEnd: Math.max(...sharesAtEnd) }),
        ...(causes.size > 0 && { causedBy: [...causes.values()] }),
        ...(all.some(({ own }) => own) ? { own: failuresOf(all.map(ownFiguresOf).toSorted(worseFirst)[0]!) } : {}),
        ...(worstLikely && { likely: worstLikely.likely! }),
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
        downSeconds: Math.max(...all.map(({ downSeconds = 0 }) => downSeconds)),
        ...(all.some(({ isDownAtEnd }) => isDownAtEnd) && { isDownAtEnd: true }),
        ...recoveryOf(all),
      };
    }),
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
