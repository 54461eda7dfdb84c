/**
 * Recognizes leaders by their behaviour: a leader acts on a request that most other processes refuse or pass on. The
 * search tries such a request on a copy of a state, and so needs to know no field of the protocol.
 */
import type { Effect, MachineTypes } from "../../../models/kernel/index.ts";
import { sumBy } from "../simulator/collections.ts";
import type { Execution } from "./execution.ts";
import { digestOf } from "./fields.ts";

/** A request, and the reaction to it that marks a leader. */
export interface LeaderTest {
  readonly body: unknown;
  readonly reaction: (typeof REACTIONS)[number];
  /** The processes that clients may ask. */
  readonly asked: readonly number[];
}

const REACTIONS = ["broadcast", "change"] as const;
/** The test must single out a minority of the processes more often than a majority, by this share of the samples. */
const SHARE_MIN = 0.1;

/**
 * Returns null if the protocol seems to have no leader. Of the tests that mostly single out a minority, it takes the one
 * that passes most often, because a new leader may still refuse some requests, such as reads.
 */
export function learnLeaderTest(
  samples: readonly Execution[],
  bodies: readonly unknown[],
  asked: readonly number[],
): LeaderTest | null {
  let best: LeaderTest | null = null;
  let mostLeaders = 0;
  for (const reaction of REACTIONS)
    for (const body of bodies) {
      const test = { body, reaction, asked };
      const counts = samples.map((sample) => asked.filter((process) => passes(test, sample, process)).length);
      const margin = sumBy(counts, (count) => (2 * count > asked.length ? -1 : Math.sign(count)));
      const leaders = sumBy(counts, (count) => count);
      if (margin > SHARE_MIN * samples.length && leaders > mostLeaders) {
        best = test;
        mostLeaders = leaders;
      }
    }
  return best;
}

export function leads(test: LeaderTest | null, execution: Execution, process: number): boolean {
  if (test === null) return false;
  const version = execution.processes[process]!;
  version.leads ??= test.asked.includes(process) && passes(test, execution, process);
  return version.leads;
}

function passes({ body, reaction }: LeaderTest, execution: Execution, process: number): boolean {
  const { status, state } = execution.processes[process]!;
  const { machines, calls } = execution.environment;
  if (status !== "up") return false;
  calls.begin(0);
  try {
    const step = machines[process]!.quickStep(state, execution.requestInput(process, execution.workload.length, body));
    return reaction === "broadcast" ? isBroadcast(step.effects) : digestOf(step.state) !== digestOf(state);
  } catch {
    // This request is no part of the execution, and the protocol may rely on the order of the real ones.
    return false;
  }
}

/** Whether a step sends messages to several processes. */
export function isBroadcast(effects: readonly Effect<MachineTypes>[]): boolean {
  let first: string | undefined;
  for (let i = 0; i < effects.length; i++) {
    const effect = effects[i]!;
    if (effect.kind !== "send") continue;
    first ??= effect.to;
    if (effect.to !== first) return true;
  }
  return false;
}
