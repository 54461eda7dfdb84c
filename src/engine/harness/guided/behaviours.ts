/**
 * The feedback signal of guided search: a summary of what a run did, coarse enough that different runs have much in
 * common.
 */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import type { Monitor, MonitorContext } from "../../checkers/property.ts";
import { hashText } from "../../simulator/hash.ts";
import { messageDetail, type ProcessView } from "../../simulator/system.ts";
import { type RunResult, runScenario } from "../run.ts";
import type { Scenario } from "../scenario.ts";
import type { AnySuite } from "../suite.ts";

/**
 * The coverage feedback of one run for guided search. Maps the hash of each behaviour, such as a branch of a model
 * taken after a certain fault, to the time in milliseconds at which it first showed.
 */
export type Behaviours = ReadonlyMap<number, number>;

/**
 * For the coverage feedback of guided search: the time after the start of a fault during which each rule (branch of a
 * model) that a process takes is paired with that fault.
 */
const FAULT_US = 2_000_000;

/**
 * Runs a scenario, and collects its behaviours as feedback for guided search. These are: each rule taken, paired with
 * the previous rule of its process, with a recent fault, and with a crash right after it; each `sometimes` property
 * reached; and each of the suite's abstract states. If the machines emit no notes for their rules, the kinds of the
 * messages that they send are used instead.
 */
export function runObserved(suite: AnySuite, scenario: Scenario): { result: RunResult; behaviours: Behaviours } {
  const behaviours = new Map<number, number>();
  const monitor = (context: MonitorContext<MachineTypes>) => observe(suite, scenario, context, behaviours);
  const observer = { id: "behaviours", kind: "sometimes", source: "", monitor } as const;
  const result = runScenario({ ...suite, properties: [...suite.properties, observer] }, scenario);
  for (const id of result.reached) behaviours.set(hashText(id), scenario.phases.chaosMs / 2);
  return { result, behaviours };
}

function observe(
  suite: AnySuite,
  scenario: Scenario,
  { now, processes }: MonitorContext<MachineTypes>,
  behaviours: Map<number, number>,
): Monitor<MachineTypes> {
  const lastRules = new Int32Array(processes.length);
  let fault = 0;
  let faultUs = Number.NEGATIVE_INFINITY;
  const add = (one: number, other: number) => {
    const key = Math.imul(one, 0x9e3779b1) ^ other;
    if (!behaviours.has(key)) behaviours.set(key, now() / 1000);
  };
  const onRule = ({ index }: ProcessView<MachineTypes>, name: string) => {
    const rule = hashText(name);
    if (now() - faultUs < FAULT_US) add(rule, fault);
    if (rule === lastRules[index]) return;
    add(rule, lastRules[index]!);
    lastRules[index] = rule;
    if (suite.abstractState !== undefined) add(1, hashText(suite.abstractState(processes)));
  };
  const monitor: Monitor<MachineTypes> = {
    onNote: onRule,
    onCrash: ({ index }) => add(2, lastRules[index]!),
    onFault(kind) {
      fault = hashText(kind);
      faultUs = now();
    },
  };
  if (suite.rules.length > 0) return monitor;
  const system = suite.system(scenario);
  return { ...monitor, onSend: (process, _to, message) => onRule(process, messageDetail(system, message)) };
}
