/** Turns a path of a search into a script, with times at which the simulator can take its events. */
import { GAP_US, LATENCY_MAX_US } from "../simulator/script/agenda.ts";
import { dataOf } from "../simulator/script/player.ts";
import type { ScriptEvent } from "../simulator/script/schema.ts";
import type { Message, Stimulus } from "./processes.ts";
import type { Move, Rules } from "./state-space.ts";

/** A path from the start of a system. */
export interface Path {
  /** The moves that start the processes, which all happen at time 0. */
  readonly boots: readonly Move[];
  readonly moves: readonly Move[];
  /** For a path beyond the end of the disturbances: the number of moves before that. */
  readonly disturbed?: number;
  /** The messages that are not lost when the disturbances end. If messages can be lost, all others are. */
  readonly kept?: readonly Message[];
  /** The processes that could restart when the disturbances end, but stay down. */
  readonly stayDown?: readonly string[] | undefined;
  /** Moves that lead from the last state back to it. */
  readonly loop?: readonly Move[];
}

/** Returns the events of a script that takes a path. The n-th request is the operation with the index n. */
export function eventsOf(path: Path, ids: readonly string[], rules: Rules): ScriptEvent[] {
  const { constraints, ownOf, lost, positions } = constraintsOf(path, rules);
  const waits = waitsOf(path, constraints, ownOf);
  const moves = rules.processes.withInheritedPieces([...path.boots, ...path.moves]).slice(path.boots.length);
  const events = moves.map((move, i): ScriptEvent[] => {
    const waitUs = waits?.[i] ?? 0;
    const event = eventOf(move, ids);
    // The times in the simulator's messages differ a little from those of the search.
    const position = rules.timeline !== null && event.kind === "deliver" && { position: positions[i]! };
    return [...(waitUs > 0 ? [{ kind: "wait", ms: waitUs / 1000 } as const] : []), { ...event, ...position }];
  });
  const chooses = path.boots.flatMap(({ outcome }) => outcome.picks);
  const start = chooses.length === 0 ? [] : [{ kind: "start", chooses } as const];
  if (path.disturbed === undefined || rules.allowed.loss === undefined) return [...start, ...events.flat()];
  const losses: ScriptEvent[] =
    path.kept?.length || lost.length === 0
      ? lost.map((message) => ({ kind: "lose", ...nameOf(message, ids) }))
      : [{ kind: "lose" }];
  return [...start, ...events.toSpliced(path.disturbed, 0, losses).flat()];
}

/** Whether the events of a path can have times that respect the durations of its timers. */
export function isTimely(path: Path, rules: Rules): boolean {
  const { constraints, ownOf } = constraintsOf(path, rules);
  return waitsOf(path, constraints, ownOf) !== null;
}

function nameOf({ from, process, message }: Message, ids: readonly string[]) {
  return { from: ids[from]!, to: ids[process]!, message: dataOf(message) };
}

export function eventOf({ stimulus, outcome: { crash, picks } }: Move, ids: readonly string[]): ScriptEvent {
  const process = ids[stimulus.process]!;
  const interruption = { ...(picks.length > 0 && { chooses: picks }), ...(crash !== null && { interruptedBy: crash }) };
  switch (stimulus.kind) {
    case "message":
      return { kind: "deliver", ...nameOf(stimulus, ids), ...interruption };
    case "timer":
      return { kind: "timer", process, name: stimulus.name, ...interruption };
    case "request":
      return { kind: "operation", index: stimulus.n, ...interruption };
    case "restart":
      return { kind: "restart", process, ...interruption };
    case "reset":
      return { kind: "reset", process, peer: ids[stimulus.peer]! };
    case "stop": {
      const { afterEffects: _, ...fields } = crash!;
      return { ...fields, process };
    }
    default:
      return { kind: "wait", ms: gapBefore(stimulus) / 1000 };
  }
}

/** Returns the time that a script lets pass for an event. */
function gapBefore(stimulus: Stimulus): number {
  return stimulus.kind === "wait" ? stimulus.durationUs : stimulus.kind === "timer" ? 0 : GAP_US;
}

/** The constraint that the moment `later` is at least `us` after the moment `earlier`. The moment 0 is the start. */
type Constraint = readonly [later: number, earlier: number, us: number];

/** A timer or a message that waits: its process, the moment at which it began, and how long it may take. */
interface Waiting {
  readonly process: number;
  readonly timer: string | null;
  readonly message: Message | null;
  /** For a message: how many were sent on its link before it. */
  readonly position?: number;
  readonly since: number;
  readonly minUs: number;
  readonly maxUs: number;
}

/**
 * Returns how long to wait before each move, so that no timer is early and no deadline is passed. For example, a
 * request may have to come late, so that its timeout does not end too soon. Returns null if no times fit.
 */
function waitsOf(path: Path, constraints: readonly Constraint[], ownOf: readonly Constraint[][]): number[] | null {
  const times = new Array<number>(path.moves.length + 1).fill(0);
  // Bellman-Ford, for the earliest times.
  for (let round = 0, isChanged = true; isChanged; round++) {
    if (round > times.length || times[0]! > 0) return null;
    isChanged = false;
    for (const [later, earlier, us] of constraints) {
      if (times[later]! >= times[earlier]! + us) continue;
      times[later] = times[earlier]! + us;
      isChanged = true;
    }
  }
  return path.moves.map(({ stimulus }, i) => {
    const unforced = Math.max(...ownOf[i]!.map(([, earlier, us]) => times[earlier]! + us));
    return times[i + 1]! === unforced ? 0 : times[i + 1]! - times[i]! - gapBefore(stimulus);
  });
}

/**
 * Returns all constraints; for each move, those that the simulator meets without being told to wait; the messages
 * that are lost when the disturbances end; and for each delivery, the position of its message on its link.
 */
function constraintsOf(
  { boots, moves, disturbed, kept = [] }: Path,
  { allowed, isConnected, inboxes, connections }: Rules,
) {
  const isUp: boolean[] = [];
  let lost: readonly Message[] = [];
  const constraints: Constraint[] = [];
  const ownOf: Constraint[][] = [];
  const firstSent = new Map<Stimulus, number>();
  const links = new Map<string, Message[]>();
  const linkOf = ({ from, process }: Message) => links.getOrInsert(`${from} ${process}`, []);
  const positions: number[] = [];
  let waiting: Waiting[] = [];
  const record = ({ stimulus: { process }, outcome }: Move, since: number) => {
    const stays = (one: Waiting) =>
      one.process !== process ||
      (one.timer === null
        ? outcome.crash === null || (!isConnected && one.message!.from !== process)
        : !outcome.started.includes(one.timer) && outcome.next.timers.some(({ name }) => name === one.timer));
    waiting = waiting.filter(stays);
    isUp[process] = outcome.next.state !== null;
    for (const { name, minUs, maxUs } of outcome.next.timers)
      if (outcome.started.includes(name)) waiting.push({ process, timer: name, message: null, since, minUs, maxUs });
    for (const { to, messages } of outcome.batches)
      for (const message of isConnected && connections === null && !isUp[to] ? [] : messages) {
        if (!firstSent.has(message)) firstSent.set(message, since);
        const isUrgent = to === message.from || (allowed.delay ?? allowed.loss) === undefined;
        waiting.push({
          process: to,
          timer: null,
          message,
          position: linkOf(message).push(message) - 1,
          since,
          minUs: 0,
          maxUs: isUrgent ? LATENCY_MAX_US : Number.POSITIVE_INFINITY,
        });
      }
  };
  const endDisturbances = () => {
    const losable = waiting.filter(({ process, message }) => message !== null && message.from !== process);
    const gone = kept.reduce((rest, message) => {
      const newest = rest.findLast((one) => one.message === message);
      return rest.filter((one) => one !== newest);
    }, losable);
    lost = gone.map(({ message }) => message!);
    if (allowed.loss !== undefined) waiting = waiting.filter((one) => !gone.includes(one));
  };
  for (const boot of boots) record(boot, 0);
  for (const [i, move] of moves.entries()) {
    const { stimulus } = move;
    const now = i + 1;
    if (i === disturbed) endDisturbances();
    const isTaken = (one: Waiting) =>
      stimulus.kind === "timer"
        ? one.process === stimulus.process && one.timer === stimulus.name
        : one.message === stimulus;
    const taken = waiting.find(isTaken);
    if (stimulus.kind === "message") positions[i] = taken?.position ?? linkOf(stimulus).indexOf(stimulus);
    // On an ordered link, a delivery loses the messages before it.
    const isOvertaken = ({ process, message }: Waiting) =>
      (inboxes.kind === "lossy" || taken!.message?.isReset) &&
      process === taken!.process &&
      message !== null &&
      message.from === taken!.message?.from;
    const position = taken === undefined ? -1 : waiting.indexOf(taken);
    waiting = waiting.filter((one, at) => at > position || (at < position && !isOvertaken(one)));
    const own: Constraint[] = [[now, i, gapBefore(stimulus)]];
    if (stimulus.kind === "timer") own.push([now, taken!.since, taken!.minUs]);
    ownOf.push(own);
    constraints.push(...own);
    if (taken?.message && allowed.delay === undefined && allowed.pause === undefined)
      constraints.push([taken.since, now, -LATENCY_MAX_US]);
    // A paused process takes its inputs in the order in which they could have reached it.
    const [arrival, afterUs] =
      allowed.pause === undefined ? [now, 0] : [taken?.since ?? firstSent.get(stimulus) ?? now, taken?.minUs ?? 0];
    for (const { process, since, maxUs } of waiting)
      if (
        Number.isFinite(maxUs) &&
        (allowed.pause === undefined ||
          (process === stimulus.process && !["stop", "wait", "reset"].includes(stimulus.kind)))
      )
        constraints.push([since, arrival, afterUs - maxUs]);
    record(move, now);
  }
  if (disturbed === moves.length) endDisturbances();
  return { constraints, ownOf, lost, positions };
}
