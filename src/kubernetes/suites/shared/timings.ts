import { CONTROLLER_TABLE } from "../../../../models/controllers/controllers.ts";
import type { ControllerSettings } from "../../../../models/controllers/types.ts";
import type { SettingChanges } from "../../cluster/scenario/settings.ts";

/** The durations of a cluster: the real ones, or shorter ones that fit into a run of one minute. */
export interface Timings {
  readonly name: "real" | "short";
  readonly config: SettingChanges;
  readonly settleMs: number;
}

/**
 * Controller settings that make the StatefulSet controller replace the pods of a broken revision. With OrderedReady,
 * the real controller never does (k#67250), and a user has to delete such a pod; in generated runs no user would.
 */
const CONTROLLERS: ControllerSettings = { statefulset: { replacesBrokenPods: true } };

export const REAL_TIMINGS: Timings = { name: "real", config: { controllers: CONTROLLERS }, settleMs: 1_800_000 };

/**
 * The order of the first controllers in a scenario's settings, which must not change, because `--edits` names fields by
 * position. Other controllers follow them, and need no entry.
 */
const FIRST_NAMES = ["statefulset", "node-lifecycle", "job", "pod-garbage-collector", "disruption", "namespace"];

function shortControllerSettings(): ControllerSettings {
  const settings = new Map(FIRST_NAMES.map((name) => [name, { ...CONTROLLERS[name] }]));
  for (const { controller, shortTimings } of CONTROLLER_TABLE)
    if (shortTimings) settings.set(controller.name, { ...CONTROLLERS[controller.name], ...shortTimings });
  return { ...CONTROLLERS, ...Object.fromEntries(settings) };
}

/** Durations that are about five times shorter than the real ones, in similar proportions. */
export const SHORT_TIMINGS: Timings = {
  name: "short",
  settleMs: 600_000,
  config: {
    apiServer: {
      requestTimeoutMs: 10_000,
      storeTimeoutMs: 3000,
      storeSilenceMs: 5000,
      storeProbeMs: 2000,
      ringEventsMin: 20,
      ringEventsMax: 400,
      historyMs: 10_000,
      bookmarkIntervalMs: 5000,
      bookmarkBeforeEndMs: 1000,
      freshWaitMs: 1000,
      compactionIntervalMs: 30_000,
      repairIntervalMs: 20_000,
      watchTimeoutMs: 20_000,
    },
    client: {
      requestTimeoutMs: 4000,
      pingAfterMs: 4000,
      pingTimeoutMs: 2000,
      backoffMs: 100,
      backoffMaxMs: 3000,
      watchTimeoutMs: 30_000,
    },
    election: { leaseDurationMs: 5000, renewDeadlineMs: 3300, retryPeriodMs: 700 },
    controllers: shortControllerSettings(),
    scheduler: {
      podInitialBackoffMs: 200,
      podMaxBackoffMs: 2000,
      unschedulableFlushMs: 20_000,
      flushEveryMs: 5000,
      bindTimeoutMs: 30_000,
    },
    kubelet: {
      leaseDurationSeconds: 8,
      leaseRenewMs: 2000,
      nodeStatusUpdateMs: 2000,
      nodeStatusReportMs: 20_000,
      statusSyncMs: 3000,
      relistMs: 20_000,
      runtimeRequestTimeoutMs: 15_000,
      runtimeDownMs: 6000,
      backoffMs: 1000,
      backoffMaxMs: 8000,
      imageBackoffMs: 1000,
      imageBackoffMaxMs: 8000,
      syncBackoffMs: 2000,
      evictionMs: 5000,
      pressureTransitionMs: 10_000,
    },
    kubectl: { retryMs: 500, evictionRetryMs: 1000 },
  },
};

/**
 * Returns settings that reduce idle traffic in a cluster of this size. Heartbeats, pings and bookmarks would otherwise
 * be most of a run's events. A sole store member or master can send heartbeats rarely, because no peer could miss them.
 */
export function quietSettings(masters: number, members: number): SettingChanges {
  return {
    store:
      members === 1 ? SOLE_MEMBER : { heartbeatIntervalMs: 300, electionTimeoutMs: 1200, electionTimeoutMaxMs: 2400 },
    apiServer: { bookmarkIntervalMs: 15_000, storeProbeMs: 4000, storeSilenceMs: 8000 },
    client: { pingAfterMs: 16_000 },
    ...(masters === 1 && { election: { leaseDurationMs: 4000, renewDeadlineMs: 3300, retryPeriodMs: 1400 } }),
  };
}

const SOLE_MEMBER = { heartbeatIntervalMs: 900, electionTimeoutMs: 1000, electionTimeoutMaxMs: 1200 };
