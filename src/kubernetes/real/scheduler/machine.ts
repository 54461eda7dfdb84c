/**
 * A scheduler in which a Go program takes the place of the model's queue, cache and cycles. The model still elects the
 * leader, lists and watches, and sends the requests.
 *
 * An attempt has two steps, as in the model: the program takes a pod and a snapshot, and decides some milliseconds
 * later. No event handler runs during either, so the state can say what the scheduler could know when it decided.
 */
import { type Draft, type Input, type Machine, mapEntries } from "../../../../models/kernel/index.ts";
import type { News } from "../../../../models/machinery/client/types.ts";
import { schedulerAround } from "../../../../models/scheduler/scheduler.ts";
import type { SchedulerTurn } from "../../../../models/scheduler/turn.ts";
import type { SchedulerState, SchedulerTypes } from "../../../../models/scheduler/types.ts";
import type { ProgramConfig } from "../../../programs/sandbox/node/machine.ts";
import { advance, changesOfCaches, type GuestState, PROGRAM, type Progress, progressOf } from "../bridge/guest.ts";
import { RecordedProgram, type RunSettings } from "../bridge/program.ts";
import { line, listMessage, NOTHING_ELSE, responseMessage, startMessage } from "../bridge/protocol.ts";
import { cacheObject, follow, followAnswer, followRequest, type SchedulerReport, withCurrentNominees } from "./view.ts";

const DECISION_TIMER = "decision";
/** Lets the program report its queue, and begin an attempt if it has none. */
const SETTLE = line("settle");
/** Lets the program end its attempt. */
const DECIDE = line("decide");

interface RealSchedulerState extends SchedulerState, GuestState {
  readonly [PROGRAM]?: Progress;
}

/** Returns the machine of one scheduler in one run. */
export function realScheduler(config: ProgramConfig, settings: RunSettings): Machine<SchedulerTypes> {
  return schedulerAround((turn, before: RealSchedulerState, input, news) => {
    const known = before[PROGRAM];
    if (known === undefined && !turn.api.synced) return;
    const resources = turn.state.apiConfig.informers.map(({ resource }) => resource);
    const progress = known ?? progressOf(new RecordedProgram(config), resources);
    const texts = known === undefined ? start(turn) : textsOf(turn, known, before, input, news);
    const [next, output] = advance(turn, progress, input, { ...texts, last: SETTLE }, settings);
    (turn.state as Draft<RealSchedulerState>)[PROGRAM] = next;
    if (output === null) return;
    withCurrentNominees(turn);
    for (const report of output.reports) {
      if (report.kind === "request") {
        followRequest(turn, report.call.request);
        turn.api.call(report.call.request, { request: report.id });
      } else if (report.kind === "scheduler") {
        const own: SchedulerReport = JSON.parse(report.json);
        follow(turn, own);
        const { attemptMinUs, attemptMaxUs } = turn.state.config;
        if (own.kind === "attempt") turn.setTimer(DECISION_TIMER, attemptMinUs, attemptMaxUs);
      }
    }
    // Properties see a step only if it changes the queue or the cache.
    if (output.crash !== null) turn.state.queue = { ...turn.state.queue };
  });
}

/** The program starts when the scheduler leads and its informers have listed, and gets their objects as its lists. */
function start(turn: SchedulerTurn) {
  let changes = "";
  for (const { spec, resourceVersion, objects } of turn.api.state.informers) {
    const items = mapEntries(objects).map(([, object]) => object);
    changes += listMessage(spec.resource, resourceVersion, items);
    for (const object of items) cacheObject(turn, { type: "added", resource: spec.resource, old: null, object });
  }
  return { changes: changes + NOTHING_ELSE, messages: startMessage(turn.state.config) };
}

function textsOf(
  turn: SchedulerTurn,
  progress: Progress,
  before: SchedulerState,
  input: Input<SchedulerTypes>,
  news: News | null,
) {
  for (const event of news?.events ?? []) cacheObject(turn, event);
  for (const { response } of news?.answers ?? []) followAnswer(turn, response);
  const answers = (news?.answers ?? []).map(({ tag, response }) => {
    const id = (tag as { readonly request?: string } | null)?.request;
    return id === undefined ? "" : responseMessage(id, progress.program.calls.get(id)!, response);
  });
  const isDue = input.kind === "timer" && input.name === DECISION_TIMER && before.attempt !== null;
  return {
    changes: changesOfCaches(progress, before.api, turn.api.state, input, news),
    messages: isDue ? DECIDE : answers.join(""),
  };
}
