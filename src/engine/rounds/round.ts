/** Rounds, and the way in which they are drawn. */
import type { Draws } from "./draws.ts";

const KINDS = ["timer", "request", "late", "crash", "takeover", "resume", "run"] as const;

/**
 * One input, the processes that hear of it, and how far its messages get. All other messages stay in flight. A round names
 * no single message, so a list of rounds keeps its meaning when one of them is inserted, deleted or changed.
 */
export interface Round {
  /**
   * `late` delivers old messages, and `resume` those that the last round has left. `answers` delivers the answers that
   * are in flight to the process, `missed` the most unusual message that is, and `backlog` many. `old` delivers or
   * repeats any one message. In a `takeover`, timers fire until another process leads. In a `run`, they fire in the
   * order of time, and an `expiry` skips to the last one.
   */
  readonly kind: (typeof KINDS)[number] | "answers" | "missed" | "backlog" | "old" | "expiry";
  /** The process that gets the input, if it can. */
  readonly process: number;
  /** The group, with a bit for each process. */
  readonly group: number;
  /** Whether the services of the replicas mostly join the group. */
  readonly addsServices: boolean;
  /** The round ends after this many hops of its messages, broadcasts in response to a message, or steps. */
  readonly hops: number;
  readonly phases: number;
  readonly steps: number;
  /** Whether it ends once a message has changed an important field of its process, as when a leader commits. */
  readonly endsAtProgress: boolean;
  /** It also ends once messages have changed important fields this many times, at any process. */
  readonly changes: number;
  /** Whether the messages that the last round has left in flight are delivered too. */
  readonly resumes: boolean;
  /** Whether all older messages within the group arrive first, as when a partition heals. */
  readonly flushes: boolean;
  /** Whether a follower with an overdue timer restarts, so that it does not begin a rival election. */
  readonly restarts: boolean;
  /** Whether the other processes crash or lose their connections to the group, and do not merely fall silent. */
  readonly cutsOff: boolean;
  /**
   * The behaviour of the other processes during a `run`. They `pause`, or they `run` too, and nobody hears them. With
   * `endRun`, the round ends when one of them sends something, as when it has missed its leader for too long.
   */
  readonly others: "pause" | "run" | "endRun";
  /** The length of a `run`: the number of its timers that send something. */
  readonly timeouts: number;
  /** Whether a calendar clock jumps before the round, if the faults allow that. */
  readonly jumps: boolean;
  /** Whether some of the messages within the group stay in flight too. */
  readonly isLossy: boolean;
  /** Whether a broadcast mostly reaches only half of its receivers, or a single one. */
  readonly isPartial: boolean;
  /** Whether old messages reach the process right after its input, so that it may mistake them for answers. */
  readonly addsLate: boolean;
  /** The number of the step that a crash interrupts, or -1. */
  readonly crashAt: number;
  /** Whether a crash interrupts a step that it can leave half done. That ends the round. */
  readonly aimsCrash: boolean;
  /** The shape of the messages that stay in flight, counted in the order of their appearance in the round, or -1. */
  readonly heldShape: number;
  /** The number of requests that arrive together. */
  readonly requests: number;
  /** Whether a request goes to a leader if there is one. The others may show that a follower answers wrongly. */
  readonly seeksLeader: boolean;
  /** Selects the kind of a request. */
  readonly requestKind: number;
  /** Whether a request stays in the execution although it was only answered. */
  readonly keepsAnswer: boolean;
  /** The key of all other choices. */
  readonly key: number;
}

const CUTS_OF_TAKEOVER = ["hops", "hops", "phases"] as const;
const CUTS = [...CUTS_OF_TAKEOVER, "progress", "progress", "progress"] as const;

export const UNLIMITED = 150;

/** The usual lengths of a run. Only in the last ones does a group give up on a silent process. */
const RUN_TIMEOUTS = [1, 2, 3, 4, 6, 12];
/** The length of a long run, for each process. */
export const LONG_RUN_TIMEOUTS = 6;

/** The values from which each plan draws the weights of the kinds of round, and their other probabilities (swarm testing). */
const MIXED = {
  timer: [0, 2],
  request: [6, 12],
  late: [0, 2, 8],
  crash: [0, 0, 1, 3],
  takeover: [4, 8],
  resume: [3],
  run: [0, 1],
  cutShort: [0.1, 0.5],
  cutTakeover: [0, 0.3],
  /** The probability that all processes, or all but the last active one, hear of a takeover. */
  wideTakeover: [0.1, 0.7, 0.7],
  /** The probability that nobody else hears of a request, and that the group of any other round has two processes. */
  unheard: [0.1, 0.35],
  pair: [0.1, 0.6],
  sameGroup: [0.1, 0.6],
  sameProcess: [0.2, 0.8],
  /** The probabilities that the former leader takes over again, gets another input, and is left out of a group. */
  formerReturns: [0, 0.7],
  formerActs: [0, 0.3],
  formerIsolated: [0, 0.9],
  restarts: [0, 0.5, 0.9],
  cutsOff: [0, 0.3, 0.9],
  othersRun: [0, 0.5],
  jumps: [0, 0.05, 0.2],
  /** The probability that a run is long enough for its group to converge. */
  longRun: [0],
  addsLate: [0, 0.1, 0.4],
  lossy: [0, 0, 0.3],
  crashInStep: [0, 0, 0, 0.2],
  aimedCrash: [0, 0.15, 0.4],
  holdsShape: [0, 0, 0.4],
  flushes: [0, 0, 0.4],
  burst: [0, 0, 0.4],
  keepsAnswer: [0.1, 1],
  sameRequestKind: [0, 0.9],
};

/**
 * The values for a plan in which leaders follow each other quickly, and each reaches only a few processes. Logs diverge
 * only if no round in between lets the processes catch up, which a mixed plan seldom achieves.
 */
const SUCCESSIONS: typeof MIXED = {
  ...MIXED,
  timer: [0],
  request: [4, 8],
  late: [0, 0, 0, 3],
  crash: [0, 0, 0, 2],
  takeover: [8],
  resume: [4],
  run: [0],
  cutShort: [0.3, 0.8],
  cutTakeover: [0, 0, 0.4],
  unheard: [0.3, 0.7],
  pair: [0.2, 0.7],
  sameGroup: [0, 0.5],
  sameProcess: [0.8, 1],
  formerActs: [0, 0, 0.3],
  formerIsolated: [0, 0.5, 1],
  addsLate: [0, 0, 0.3],
  lossy: [0],
  holdsShape: [0, 0, 0, 0.3],
  flushes: [0, 0, 0, 0.4],
  crashInStep: [0],
};

/**
 * The values for a plan in which the system mostly runs as it would in time, with a few faults. Only then do its
 * retries, failure detectors and expiries get far, on which most stalls depend.
 */
const STEADY: typeof MIXED = {
  ...MIXED,
  timer: [1, 4],
  request: [3, 6],
  late: [0, 1, 3],
  crash: [0, 1, 2],
  takeover: [0, 0, 2],
  resume: [1],
  run: [3, 6],
  unheard: [0, 0.2],
  pair: [0, 0.3],
  sameGroup: [0.3, 0.8],
  sameProcess: [0.2, 0.5],
  restarts: [0, 0, 0.5],
  cutsOff: [0, 0.3],
  othersRun: [0.3, 0.9],
  longRun: [0.1, 0.6],
  sameRequestKind: [0, 0.6],
  holdsShape: [0, 0.4],
  keepsAnswer: [1],
};

const STYLES = { mixed: MIXED, successions: SUCCESSIONS, steady: STEADY };
export type Style = keyof typeof STYLES;

export type Mixture = Readonly<Record<keyof typeof MIXED | "requestKind", number>>;

export function drawMixture(draws: Draws, style: Style): Mixture {
  const entries = Object.entries(STYLES[style]).map(([name, values]) => [name, draws.pick(values)]);
  return Object.fromEntries([...entries, ["requestKind", draws.bits()]]);
}

/** The process at the centre of the last round and its group, and the processes of the last two takeovers or -1. */
export interface Focus extends Pick<Round, "process" | "group"> {
  readonly leader: number;
  readonly former: number;
}

export function firstFocus(process: number): Focus {
  return { process, group: EVERYBODY, leader: -1, former: -1 };
}

export function focusAfter(
  last: Focus,
  kind: Round["kind"],
  { process, group }: Pick<Round, "process" | "group">,
): Focus {
  const isNew = kind === "takeover" ? process !== last.leader : kind === "request" && last.leader < 0;
  return { process, group, leader: isNew ? process : last.leader, former: isNew ? last.leader : last.former };
}

export function drawRound(draws: Draws, mixture: Mixture, size: number, last: Focus): Round {
  const kind = drawKind(draws, mixture);
  const process = drawProcess(draws, mixture, size, kind, last);
  let group = drawGroup(draws, mixture, size, { kind, process }, last);
  const isolated = kind === "takeover" ? last.leader : last.former;
  if (isolated >= 0 && isolated !== process && draws.chance(mixture.formerIsolated * (kind === "takeover" ? 0.5 : 1)))
    group = replaceMember(group, isolated, size);
  const isCut = draws.chance(kind === "takeover" ? mixture.cutTakeover : mixture.cutShort);
  const cut = isCut ? draws.pick(kind === "takeover" ? CUTS_OF_TAKEOVER : CUTS) : null;
  return {
    kind,
    process,
    group,
    addsServices: true,
    hops: cut === "hops" ? 1 + draws.below(4) : UNLIMITED,
    phases: cut === "phases" ? draws.pick([1, 1, 2, 3]) : UNLIMITED,
    endsAtProgress: cut === "progress",
    steps: UNLIMITED,
    changes: UNLIMITED,
    resumes: kind === "resume" || kind === "run" || (kind === "request" && draws.chance(0.5)),
    flushes: draws.chance(mixture.flushes),
    restarts: draws.chance(mixture.restarts),
    cutsOff: draws.chance(mixture.cutsOff),
    others: draws.chance(mixture.othersRun) ? "run" : "pause",
    timeouts: draws.chance(mixture.longRun) ? LONG_RUN_TIMEOUTS * size : draws.pick(RUN_TIMEOUTS),
    jumps: draws.chance(mixture.jumps),
    addsLate: draws.chance(process === last.former ? 0.6 : mixture.addsLate),
    isLossy: draws.chance(mixture.lossy),
    isPartial: false,
    crashAt: draws.chance(mixture.crashInStep) ? draws.below(1 + draws.below(12)) : -1,
    aimsCrash: draws.chance(mixture.aimedCrash),
    heldShape: draws.chance(mixture.holdsShape) ? 1 + draws.below(4) : -1,
    requests: draws.chance(mixture.burst) ? draws.pick([2, 3, 4]) : 1,
    requestKind: draws.chance(mixture.sameRequestKind) ? mixture.requestKind : draws.bits(),
    seeksLeader: draws.chance(0.9),
    keepsAnswer: draws.chance(mixture.keepsAnswer),
    key: draws.bits(),
  };
}

function drawProcess(draws: Draws, mixture: Mixture, size: number, kind: Round["kind"], last: Focus): number {
  const { former, leader, process } = last;
  if (former >= 0 && draws.chance(kind === "takeover" ? mixture.formerReturns : mixture.formerActs)) return former;
  if (kind === "late" && draws.chance(0.5)) return draws.below(size);
  const current = process === former ? leader : process;
  if (kind === "takeover") return (current + 1 + draws.below(Math.max(1, size - 1))) % size;
  return draws.chance(kind === "resume" ? 0.9 : mixture.sameProcess) ? current : draws.below(size);
}

/** Removes a process from a group, and adds another one if there is any. */
function replaceMember(group: number, member: number, size: number): number {
  if (!isIn(group, member)) return group;
  for (let i = 1; i < size; i++) {
    const bit = 1 << ((member + i) % size);
    if ((group & bit) === 0) return (group | bit) & ~(1 << member);
  }
  return group & ~(1 << member);
}

function drawKind(draws: Draws, mixture: Mixture): Round["kind"] {
  const weights = KINDS.map((kind) => mixture[kind]);
  let rest = draws.below(weights.reduce((sum, weight) => sum + weight));
  let i = 0;
  while (rest >= weights[i]!) rest -= weights[i++]!;
  return KINDS[i]!;
}

/** The group of all processes. Beyond 32 processes, several share a bit. */
const EVERYBODY = -1;

/** The settings of a round that nothing disturbs. */
export const CALM = {
  group: EVERYBODY,
  hops: UNLIMITED,
  phases: UNLIMITED,
  endsAtProgress: false,
  flushes: false,
  isLossy: false,
  heldShape: -1,
  crashAt: -1,
  aimsCrash: false,
} satisfies Partial<Round>;

/** Returns a round that differs from an undisturbed one of all processes only in some settings. */
export function quietRound(draws: Draws, settings: Partial<Round>): Round {
  return { ...QUIET, requestKind: draws.bits(), key: draws.bits(), ...settings };
}

const QUIET: Round = {
  ...CALM,
  kind: "resume",
  process: 0,
  addsServices: true,
  steps: UNLIMITED,
  changes: UNLIMITED,
  resumes: false,
  restarts: false,
  cutsOff: false,
  others: "pause",
  timeouts: 0,
  jumps: false,
  isPartial: false,
  addsLate: false,
  requests: 1,
  seeksLeader: true,
  requestKind: 0,
  keepsAnswer: true,
  key: 0,
};

export function isIn(group: number, process: number): boolean {
  return ((group >> process) & 1) === 1;
}

export function groupOf(members: readonly number[]): number {
  return members.reduce((group, member) => group | (1 << member), 0);
}

/** A group has one process, two, a bare majority, all but one, or all. */
function drawGroup(
  draws: Draws,
  mixture: Mixture,
  size: number,
  { kind, process }: Pick<Round, "kind" | "process">,
  last: Focus,
): number {
  const isTakeover = kind === "takeover";
  if (isTakeover && draws.chance(mixture.wideTakeover)) return draws.pick([EVERYBODY, ~(1 << last.process)]);
  if (kind === "request" && draws.chance(mixture.unheard)) return 1 << process;
  if (!isTakeover && draws.chance(mixture.sameGroup)) return last.group;
  const majority = (size >> 1) + 1;
  const isPair = !isTakeover && draws.chance(mixture.pair);
  const members = isPair ? 2 : draws.pick([majority, Math.max(majority, size - 1), size]);
  if (members >= Math.min(size, 32)) return EVERYBODY;
  let group = 1 << process;
  for (let count = 1; count < members;) {
    const bit = 1 << draws.below(size);
    if ((group & bit) === 0) count++;
    group |= bit;
  }
  return group;
}

/** Returns the rounds that replace one round of a plan. */
export function mutate(old: Round, drawn: Round, draws: Draws): readonly Round[] {
  switch (draws.pick(["delete", "insert", "insert", "cut", "regroup"] as const)) {
    case "delete":
      return [];
    case "insert":
      return [drawn, old];
    case "cut": {
      const { hops, phases, steps, endsAtProgress, crashAt, aimsCrash, heldShape } = drawn;
      return [{ ...old, hops, phases, steps, endsAtProgress, crashAt, aimsCrash, heldShape }];
    }
    case "regroup":
      return [{ ...old, group: drawn.group, key: drawn.key }];
  }
}
