import { type ClockReading, mapEntries, mapSet, type OrderedMap } from "../../../models/kernel/index.ts";
import * as actions from "../../../models/kubelet/actions.ts";
import * as statuses from "../../../models/kubelet/container-statuses.ts";
import * as eviction from "../../../models/kubelet/eviction.ts";
import * as hooks from "../../../models/kubelet/hooks.ts";
import * as probes from "../../../models/kubelet/probes.ts";
import * as reports from "../../../models/kubelet/reports.ts";
import * as start from "../../../models/kubelet/start.ts";
import * as status from "../../../models/kubelet/status.ts";
import * as machine from "../../../models/kubelet/step.ts";
import * as stop from "../../../models/kubelet/stop.ts";
import * as termination from "../../../models/kubelet/termination.ts";
import * as turn from "../../../models/kubelet/turn.ts";
import type { KubeletState, PodWorker } from "../../../models/kubelet/types.ts";
import * as volumes from "../../../models/kubelet/volumes.ts";
import * as copying from "../../../models/kubelet/worker-with.ts";
import { upgradeArgument, type WithFields, withDefaults } from "./upgrade.ts";

const upgradeWorker = withDefaults<PodWorker, "isMounted" | "replaced">({ isMounted: false, replaced: [] });

type ReleasedWorker = Parameters<typeof upgradeWorker>[0];
type ReleasedState = WithFields<KubeletState, { readonly workers: OrderedMap<ReleasedWorker> }>;
type Candidate = Parameters<typeof eviction.ranked>[0][number];

function upgradeState(state: ReleasedState): KubeletState {
  let workers = state.workers as OrderedMap<PodWorker>;
  for (const [uid, worker] of mapEntries(state.workers)) {
    const upgraded = upgradeWorker(worker);
    if (upgraded !== worker) workers = mapSet(workers, uid, upgraded);
  }
  return workers === state.workers ? (state as KubeletState) : { ...state, workers };
}

function upgradeCandidates(
  candidates: readonly WithFields<Candidate, { readonly worker: ReleasedWorker }>[],
): readonly Candidate[] {
  return candidates.map((candidate) => {
    const worker = upgradeWorker(candidate.worker);
    return worker === candidate.worker ? (candidate as Candidate) : { ...candidate, worker };
  });
}

export const podActions = upgradeArgument(actions.podActions, 0, upgradeWorker);
export const containerStatuses = upgradeArgument(statuses.containerStatuses, 1, upgradeWorker);
export const postStartMessage = upgradeArgument(hooks.postStartMessage, 0, upgradeWorker);
export const runPostStart = upgradeArgument(hooks.runPostStart, 1, upgradeWorker);
export const runPreStop = upgradeArgument(hooks.runPreStop, 1, upgradeWorker);
export const isReady = upgradeArgument(probes.isReady, 0, upgradeWorker);
export const isStarted = upgradeArgument(probes.isStarted, 0, upgradeWorker);
export const resultOf = upgradeArgument(probes.resultOf, 0, upgradeWorker);
export const runDueProbes = upgradeArgument(probes.runDueProbes, 1, upgradeWorker);
export const updatedProbes = upgradeArgument(probes.updatedProbes, 1, upgradeWorker);
export const compareStatus = upgradeArgument(reports.compareStatus, 1, upgradeWorker);
export const report = upgradeArgument(reports.report, 1, upgradeWorker);
export const crashBackoff = upgradeArgument(start.crashBackoff, 1, upgradeWorker);
export const create = upgradeArgument(start.create, 1, upgradeWorker);
export const makeSandbox = upgradeArgument(start.makeSandbox, 1, upgradeWorker);
export const startNext = upgradeArgument(start.startNext, 1, upgradeWorker);
export const waits = upgradeArgument(start.waits, 0, upgradeWorker);
export const couldRun = upgradeArgument(status.couldRun, 0, upgradeWorker);
export const generateStatus = upgradeArgument(status.generateStatus, 1, upgradeWorker);
export const removeDead = upgradeArgument(stop.removeDead, 1, upgradeWorker);
export const stopAfterHook = upgradeArgument(stop.stopAfterHook, 1, upgradeWorker);
export const stopContainer = upgradeArgument(stop.stopContainer, 1, upgradeWorker);
export const stopContainers = upgradeArgument(stop.stopContainers, 1, upgradeWorker);
export const stopSandboxes = upgradeArgument(stop.stopSandboxes, 1, upgradeWorker);
export const beginTermination = upgradeArgument(termination.beginTermination, 1, upgradeWorker);
export const shortenGrace = upgradeArgument(termination.shortenGrace, 1, upgradeWorker);
export const syncTerminated = upgradeArgument(termination.syncTerminated, 1, upgradeWorker);
export const syncTerminating = upgradeArgument(termination.syncTerminating, 1, upgradeWorker);
export const askForVolume = upgradeArgument(volumes.askForVolume, 1, upgradeWorker);
export const missingVolume = upgradeArgument(volumes.missingVolume, 1, upgradeWorker);
export const workerWith = upgradeArgument(copying.workerWith, 0, upgradeWorker);
export const ranked = upgradeArgument(eviction.ranked, 0, upgradeCandidates);
export const step = upgradeArgument(machine.step, 0, upgradeState);

export class KubeletTurn extends turn.KubeletTurn {
  constructor(clock: ClockReading, state: ReleasedState) {
    super(clock, upgradeState(state));
  }

  override keep(worker: ReleasedWorker): PodWorker {
    return super.keep(upgradeWorker(worker));
  }
}
