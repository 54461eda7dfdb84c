/** Keeps a Go program in step with the informers and the timers of the model in whose process it runs. */
import { type Input, type Micros, mapGet } from "../../../../models/kernel/index.ts";
import type { ApiMessage, ResourceName } from "../../../../models/machinery/api.ts";
import type { ApiClientTurn, ApiComponentTypes } from "../../../../models/machinery/client/turn.ts";
import type { ApiState, News } from "../../../../models/machinery/client/types.ts";
import type { ProgramInput, ProgramOutput, RecordedProgram, RunSettings } from "./program.ts";
import { bookmarkMessage, eventMessage, listMessage } from "./protocol.ts";

const PROGRAM_TIMER = "program";

/** A symbol keeps the program out of the JSON of a state. The copies of this module that have edits share it. */
export const PROGRAM = Symbol.for("seatrial.realProgram");

export interface Progress {
  readonly program: RecordedProgram;
  /** The resources that the program watches. */
  readonly resources: ReadonlySet<ResourceName>;
  readonly steps: number;
  /** The time of the program's next timer, and the time for which the model's timer is set. */
  readonly dueAt: Micros | null;
  readonly armedAt: Micros | null;
}

/** The fields that a program adds to the state of a model in one step. */
export interface GuestState {
  readonly errors?: readonly string[];
  /** Says how the program has crashed. */
  readonly crash?: string;
}

export function progressOf(program: RecordedProgram, resources: readonly ResourceName[]): Progress {
  return { program, resources: new Set(resources), steps: 0, dueAt: null, armedAt: null };
}

/** Lets the program take a step, if there are messages for it or its timer is due. Otherwise the output is null. */
export function advance<T extends ApiComponentTypes, P extends Progress>(
  turn: ApiClientTurn<T>,
  progress: P,
  input: Input<T>,
  texts: Omit<ProgramInput, "now" | "wall">,
  settings: RunSettings,
): readonly [P, ProgramOutput | null] {
  const { now, wall } = turn;
  const { program, steps, dueAt } = progress;
  const hasFired = input.kind === "timer" && input.name === PROGRAM_TIMER;
  const armedAt = hasFired ? null : progress.armedAt;
  if (texts.changes === "" && texts.messages === "" && !(hasFired && dueAt !== null && dueAt <= now))
    return [hasFired ? armed(turn, { ...progress, armedAt }) : progress, null];
  const output = program.step(steps, { now, wall, ...texts }, settings);
  const errors = output.reports.flatMap((report) => (report.kind === "error" ? [report.text] : []));
  Object.assign(turn.state, errors.length > 0 && { errors }, output.crash !== null && { crash: output.crash });
  return [armed(turn, { ...progress, steps: steps + 1, dueAt: output.dueAt, armedAt }), output];
}

/** Sets the model's timer for the program, unless it already fires in time. */
function armed<T extends ApiComponentTypes, P extends Progress>(turn: ApiClientTurn<T>, progress: P): P {
  const { dueAt, armedAt } = progress;
  if (dueAt === null || (armedAt !== null && armedAt <= dueAt)) return progress;
  turn.setTimer(PROGRAM_TIMER, Math.max(0, dueAt - turn.now));
  return { ...progress, armedAt: dueAt };
}

/** Returns the messages that change the program's caches as one step has changed those of the model. */
export function changesOfCaches<T extends ApiComponentTypes>(
  { resources }: Progress,
  before: ApiState,
  after: ApiState,
  input: Input<T>,
  news: News | null,
): string {
  if (news === null || input.kind !== "receive") return "";
  const message = input.message as ApiMessage;
  if (message.kind === "apiAnswer" && message.response.kind === "list") {
    const informer = before.informers[mapGet(before.calls, message.id)?.informer ?? -1];
    if (informer?.phase !== "listing" || !resources.has(informer.spec.resource)) return "";
    return listMessage(informer.spec.resource, message.response.resourceVersion, message.response.items);
  }
  if (message.kind !== "apiWatchEvents") return "";
  const informer = before.informers.find(({ watchId }) => watchId === message.watchId);
  if (informer === undefined || !resources.has(informer.spec.resource)) return "";
  const { resourceVersion } = after.informers[before.informers.indexOf(informer)]!;
  const told = news.events.at(-1)?.object.metadata.resourceVersion ?? informer.resourceVersion;
  const bookmark = told === resourceVersion ? "" : bookmarkMessage(informer.spec.resource, resourceVersion);
  return news.events.map(eventMessage).join("") + bookmark;
}
