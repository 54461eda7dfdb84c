/** The beginning of an earlier walk, which a new walk repeats before it makes its own choices. */
import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { EVENT, type Process } from "../simulator/process.ts";
import { randomInt, randomUniform, type StreamKey } from "../simulator/random.ts";
import type { Choice, Crash, CrashInStep, Pending, ScriptedAgenda } from "../simulator/script/agenda.ts";
import { nameOf, resetOf } from "../simulator/script/player.ts";
import type { World } from "../simulator/world.ts";
import { shapeOf } from "./shapes.ts";

/** A choice in a form that refers to no world, and is much cheaper to make and to repeat than an event of a script. */
export interface Move {
  readonly kind: "deliver" | "timer" | "operation" | "restart" | "stop" | "wait" | "lose" | "reset" | "clockJump";
  /** The index of the process that takes the step, or -1. */
  readonly process: number;
  /** For a message: the index of its sender. */
  readonly sender: number;
  /** The number of a message on its link, the name of a timer, the index of an operation or a peer, or a duration. */
  readonly which: number | string;
  /** For a message: the number of moves before it was sent. */
  readonly sentAfter: number;
  /** For a message: its shape, and how many newer ones of that shape were in flight on its link. */
  readonly shape: number;
  readonly newer: number;
  readonly crash: Crash | null;
  /** The key from which the choices within its step are drawn. */
  pickKey: StreamKey;
  /** The index of the process that was isolated at the time, or -1. */
  isolated: number;
}

type RepeatedMove = Omit<Move, "sentAfter" | "pickKey" | "isolated">;

/** The moves and the operations of a walk. Both lists grow while it runs. */
export interface Trail {
  readonly moves: readonly Move[];
  /** The random integer from which each operation was made. */
  readonly operationDraws: readonly number[];
  /** The key from which the choices in the first starts of the processes are drawn. */
  readonly startKey?: StreamKey | undefined;
}

/** The moves that a walk repeats, with a change somewhere among them. */
export interface Prefix extends Trail {
  /** The position from which the moves no longer repeat an earlier walk exactly. */
  readonly changedAt: number;
}

export const NO_PREFIX: Prefix = { moves: [], operationDraws: [], changedAt: 0 };

/** Returns the index for the choice at a position within a step, given the key of its move. */
export function pickOf(key: StreamKey, position: number, count: number): number {
  return randomInt(key, position, 5, 0, count - 1);
}

export function moveOf<T extends MachineTypes>(choice: Choice<T>, agenda: ScriptedAgenda<T>, world: World<T>): Move {
  switch (choice.kind) {
    case "take": {
      const { pending, crash } = choice;
      const { event, number, sentAfter } = pending;
      if (event.kind === EVENT.timer) return newMove("timer", event.process, nameOf(pending), crash);
      const { messages } = agenda;
      const shape = shapeOfMessage(pending);
      let newer = 0;
      for (let i = messages.length - 1; i >= 0 && messages[i] !== pending && messages[i]!.sentAfter >= sentAfter; i--)
        if (messages[i]!.event.lane === event.lane && shapeOfMessage(messages[i]!) === shape) newer++;
      const sender = world.process(event.from).index;
      return newMove("deliver", event.process, number, crash, { sender, sentAfter, shape, newer });
    }
    case "operation":
      return newMove(choice.kind, choice.process, choice.index, choice.crash);
    case "restart":
    case "stop":
      return newMove(choice.kind, choice.process, 0, choice.crash);
    case "reset":
      return newMove(choice.kind, choice.process, choice.peer.index, null);
    case "clockJump":
      return newMove(choice.kind, choice.process, choice.byUs, null);
    case "wait":
      return newMove(choice.kind, null, choice.durationUs, null);
    case "lose":
      return newMove(choice.kind, null, 0, null);
  }
}

const NO_MESSAGE = { sender: -1, sentAfter: 0, shape: 0, newer: 0 };

function newMove(
  kind: Move["kind"],
  process: { readonly index: number } | null,
  which: Move["which"],
  crash: Crash | null,
  { sender, sentAfter, shape, newer } = NO_MESSAGE,
): Move {
  const index = process?.index ?? -1;
  return { kind, process: index, sender, which, sentAfter, shape, newer, crash, pickKey: 0, isolated: -1 };
}

/**
 * Returns the choice that repeats a move, or null if that is impossible now.
 *
 * @param isExact whether all that led to the move has been repeated. If not, its message is found by its shape
 */
export function choiceOf<T extends MachineTypes>(
  move: RepeatedMove,
  isExact: boolean,
  agenda: ScriptedAgenda<T>,
  world: World<T>,
): Choice<T> | null {
  const { kind, which } = move;
  const process = move.process < 0 ? null : world.processes[move.process]!;
  const crash = move.crash as CrashInStep | null;
  switch (kind) {
    case "deliver": {
      const from = world.processes[move.sender]!.id;
      const find = (list: readonly Pending<T>[]) => findMessage(move, isExact, list, from, process!);
      const pending = find(agenda.messages) ?? (isExact ? find(agenda.repeatable) : null);
      return pending && { kind: "take", pending, crash };
    }
    case "timer":
      for (const pending of agenda.timers)
        if (pending.event.process === process && nameOf(pending) === which) return { kind: "take", pending, crash };
      return null;
    case "operation":
      return { kind, index: which as number, process, crash };
    case "restart":
      return process!.status === "down" ? { kind, process: process!, crash } : null;
    case "stop":
      return process!.status === "up" ? { kind, process: process!, crash: crash! } : null;
    case "reset":
      return resetOf(process!, world.processes[which as number]!, world);
    case "clockJump":
      return { kind, process: process!, byUs: which as number };
    case "wait":
      return { kind, durationUs: which as number };
    case "lose":
      return null;
  }
}

function findMessage<T extends MachineTypes>(
  move: RepeatedMove,
  isExact: boolean,
  list: readonly Pending<T>[],
  from: ProcessId,
  to: Process<T>,
): Pending<T> | null {
  let found: Pending<T> | null = null;
  for (let i = list.length - 1, newer = 0; i >= 0; i--) {
    const pending = list[i]!;
    if (pending.event.process !== to || pending.event.from !== from) continue;
    if (isExact ? pending.number !== move.which : shapeOfMessage(pending) !== move.shape) continue;
    found = pending;
    if (isExact || newer++ === move.newer) break;
  }
  return found;
}

export function shapeOfMessage<T extends MachineTypes>(message: Pending<T>): number {
  if (message.shape < 0) message.shape = shapeOf(message.event.payload);
  return message.shape;
}

/** The probabilities that a prefix is reduced to its causal past, and that some of its moves are deleted. */
const SLICED_SHARE = 0.7;
const DELETING_SHARE = 0.5;
/** A prefix loses up to 2 to the power of this many moves in a row. */
const CHANGE_BITS = 4;

/**
 * Draws a prefix that leads to a point of an earlier walk, or near it. Without the deletions, all descendants of a walk
 * would keep those of its choices that rule out a violation.
 *
 * @param count the number of moves up to the point
 * @param processes the processes whose states made the point interesting
 */
export function drawPrefix(
  key: StreamKey,
  { moves: all, operationDraws, startKey }: Trail,
  count: number,
  processes: readonly number[],
): Prefix {
  const moves = randomUniform(key, 1, 4) < SLICED_SHARE ? causalPast(all, count, processes) : all.slice(0, count);
  if (moves.length < 2 || randomUniform(key, 2, 4) >= DELETING_SHARE)
    return { moves, operationDraws, startKey, changedAt: moves.length };
  const changedAt = randomInt(key, 3, 4, 0, moves.length - 2);
  const size = Math.min(1 << randomInt(key, 4, 4, 0, CHANGE_BITS), moves.length - 1 - changedAt);
  return { moves: moves.toSpliced(changedAt, size), operationDraws, startKey, changedAt };
}

/**
 * Returns the moves that have led to the states of some processes (their causal past), out of the first `count` moves.
 * All that happened concurrently is left out, so that a new walk can decide it in another way.
 */
function causalPast(moves: readonly Move[], count: number, processes: readonly number[]): readonly Move[] {
  /** For each process, its moves before this position are in the causal past. */
  const needed: number[] = [];
  for (const process of processes) needed[process] = count;
  const past: Move[] = [];
  for (let i = count - 1; i >= 0; i--) {
    const move = moves[i]!;
    if (move.process >= 0 && move.kind !== "reset" && i >= (needed[move.process] ?? 0)) continue;
    past.push(move);
    if (move.sender >= 0) needed[move.sender] = Math.max(needed[move.sender] ?? 0, move.sentAfter);
  }
  return past.reverse();
}
