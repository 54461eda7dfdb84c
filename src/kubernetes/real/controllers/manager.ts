/**
 * A controller manager in which a Go program takes the place of some models. The manager's model still elects the
 * leader, lists and watches, and sends the requests. So the program has the same traffic, caches and faults as the
 * models.
 */
import type { Controller } from "../../../../models/controllers/controller.ts";
import { CONTROLLERS } from "../../../../models/controllers/controllers.ts";
import { controllerManager } from "../../../../models/controllers/manager.ts";
import type { ManagerTurn } from "../../../../models/controllers/turn.ts";
import type {
  CallTag,
  ControllerManagerState,
  ControllerManagerTypes,
  ControllerSlot,
} from "../../../../models/controllers/types.ts";
import type { Draft, Input, Machine } from "../../../../models/kernel/index.ts";
import { idleInformer } from "../../../../models/machinery/client/informer-state.ts";
import type { InformerEvent, InformerSpec, News } from "../../../../models/machinery/client/types.ts";
import { STORED_RESOURCES } from "../../../../models/machinery/resources.ts";
import type { ControllerEvent, ReportingState } from "../../../../properties/controllers/events.ts";
import { ControllerStatus } from "../../../../properties/controllers/status.ts";
import { GARBAGE_COLLECTOR } from "../../../../properties/workloads/lifecycle/owners.ts";
import type { ProgramConfig } from "../../../programs/sandbox/node/machine.ts";
import { advance, changesOfCaches, type GuestState, PROGRAM, type Progress, progressOf } from "../bridge/guest.ts";
import { type ProgramOutput, RecordedProgram, type RunSettings } from "../bridge/program.ts";
import { line, responseMessage, startMessage } from "../bridge/protocol.ts";
import { queueAfter } from "./queue.ts";

/** The controllers that the program has, with the settings that the real code does not let us change. */
export const REAL_CONTROLLERS: Readonly<Record<string, object>> = {
  deployment: {},
  replicaset: { expectationsTimeoutUs: 300_000_000 },
  statefulset: { replacesBrokenPods: false },
  daemonset: { expectationsTimeoutUs: 300_000_000 },
  job: { expectationsTimeoutUs: 300_000_000, trustsItsCaches: true },
  [GARBAGE_COLLECTOR]: {},
};

/** The key of a request that belongs to no sync. */
const OF_HANDLER = "";

export interface RealManagerState extends ReportingState, GuestState {
  /** In a comparison with the models: the changes of the caches in the last step. */
  readonly seen?: readonly InformerEvent[];
  readonly [PROGRAM]?: Progress;
}

type Types = ControllerManagerTypes;

export const isReal = ({ name }: Pick<Controller, "name">) => Object.hasOwn(REAL_CONTROLLERS, name);
const MODELS = CONTROLLERS.filter((controller) => !isReal(controller));
const ALL_MODELS = controllerManager(CONTROLLERS);

/** Returns the machine of one manager in one run. */
export function realManager(config: ProgramConfig, settings: RunSettings): Machine<Types> {
  const manager = controllerManager(MODELS, (turn, before: RealManagerState, input, news) => {
    const progress = before[PROGRAM] ?? lead(turn, config);
    const next = progress === undefined ? undefined : step(turn, progress, settings, before, input, news);
    if (next !== undefined) (turn.state as Draft<RealManagerState>)[PROGRAM] = next;
  });
  return {
    ...manager,
    boot(durable, own, reading) {
      // This state has the informers of all controllers. The real ones get their slots when the manager leads.
      const { state, effects } = ALL_MODELS.boot(durable, own, reading);
      const informers = state.apiConfig.informers.map(asRealInformer);
      const api = { ...state.api, informers: informers.map(idleInformer) };
      const slots = state.slots.filter((slot) => !isReal(slot));
      return { state: { ...state, apiConfig: { ...state.apiConfig, informers }, api, slots }, effects };
    },
  };
}

/** The informers of kube-controller-manager begin with the latest state (client-go's feature WatchListClient). */
function asRealInformer(spec: InformerSpec): InformerSpec {
  return { ...spec, firstList: "" };
}

/** Adds the slots of the real controllers, if the manager runs any and has just become the leader. */
function lead(turn: ManagerTurn, config: ProgramConfig): Progress | undefined {
  if (turn.election.change !== "elected") return undefined;
  const { slots } = ALL_MODELS.boot(null, turn.state.config, { now: turn.now, wall: turn.wall, hostBoots: 1 }).state;
  const own = slots.filter(isReal).map((slot) => ({
    ...slot,
    config: { ...(slot.config as object), ...REAL_CONTROLLERS[slot.name] },
    state: undefined,
  }));
  if (own.length === 0) return undefined;
  turn.state.slots = [...turn.state.slots, ...own];
  const running = CONTROLLERS.filter(({ name }) => own.some((slot) => slot.name === name));
  const watchesAll = turn.roster.observingAll !== null && running.some(({ observesDiscovered }) => observesDiscovered);
  const informers = watchesAll ? turn.state.apiConfig.informers : running.flatMap((one) => one.informers);
  return progressOf(
    new RecordedProgram(config),
    informers.map(({ resource }) => resource),
  );
}

/** Passes the input of a step to the program, if it concerns the program. */
function step(
  turn: ManagerTurn,
  progress: Progress,
  settings: RunSettings,
  before: ControllerManagerState,
  input: Input<Types>,
  news: News | null,
): Progress {
  const { program, steps } = progress;
  const events: ControllerEvent[] = [];
  const changes = changesOfCaches(progress, before.api, turn.api.state, input, news);
  let messages = "";
  for (const { tag, response } of news?.answers ?? []) {
    const { request: id, key, slot } = (tag ?? {}) as Partial<CallTag>;
    if (id === undefined) continue;
    messages += responseMessage(id, program.calls.get(id)!, response);
    const { slots } = turn.state;
    if (key === OF_HANDLER) turn.state.slots = slots.with(slot!, { ...slots[slot!]!, started: true });
    else events.push({ kind: "answered", id, response });
  }
  if (steps === 0 && changes !== "") messages = startMessage(settingsOf(turn.state.slots, progress));
  const defined = newlyDefined(turn, progress);
  if (defined.length > 0)
    messages += line("resources", JSON.stringify(defined.map((one) => ({ ...one, isWatched: true }))));
  const [next, output] = advance(turn, progress, input, { changes, messages }, settings);
  if (output !== null) carryOut(turn, output, events);
  if (settings.isCompared && changes !== "") (turn.state as Draft<RealManagerState>).seen = news!.events;
  if (defined.length === 0) return next;
  return { ...next, resources: new Set([...next.resources, ...defined.map(({ name }) => name)]) };
}

function settingsOf(slots: readonly ControllerSlot[], progress: Progress): object {
  const resources = STORED_RESOURCES.map((one) => ({ ...one, isWatched: progress.resources.has(one.name) }));
  const entries = slots
    .filter(isReal)
    .map(({ name, config }) => [name, name === GARBAGE_COLLECTOR ? { resources } : config]);
  return Object.fromEntries(entries);
}

/** Returns the custom resources that discovery has found, and that the real garbage collector does not watch yet. */
function newlyDefined({ state }: ManagerTurn, { resources }: Progress) {
  const defined = state.customResources.filter(({ name }) => !resources.has(name));
  return defined.length > 0 && state.slots.some(({ name }) => name === GARBAGE_COLLECTOR) ? defined : [];
}

/** Sends the program's requests, and records its other reports in the manager's state. */
function carryOut(turn: ManagerTurn, { reports, crash }: ProgramOutput, events: ControllerEvent[]): void {
  const state: Draft<RealManagerState> = turn.state;
  const slots = [...state.slots];
  for (const report of reports) {
    if (!("controller" in report)) continue;
    const at = slots.findIndex(({ name }) => name === report.controller);
    const slot = slots[at]!;
    if (report.kind === "started") {
      slots[at] = { ...slot, started: true };
      continue;
    }
    const { controller, key } = report;
    if (report.kind === "request") {
      const { id, call } = report;
      turn.api.call(call.request, { slot: at, key, continuesSync: false, request: id } satisfies CallTag);
      // While a handler waits, the controller misses later events. It counts as not started, so that properties do not
      // take it for idle.
      if (key === OF_HANDLER) slots[at] = { ...slot, started: false };
      else events.push({ kind: "requested", controller, key, id, request: call.request });
      continue;
    }
    slots[at] = { ...slot, queue: queueAfter(slot.queue, report, turn.now) };
    if (report.kind === "began") events.push({ kind: "syncBegan", controller, key });
    if (report.kind === "ended")
      events.push({ kind: "syncEnded", controller, key, isQueuedAgain: new ControllerStatus(slots[at]).isBusy(key) });
  }
  // Properties see a step only if it changes the slots or the caches.
  if (reports.length + events.length > 0 || crash !== null) state.slots = slots;
  if (events.length > 0) state.reported = events;
}
