/** Finds the messages and timers that a saved scenario names, but that its system no longer has. */
import type { MachineTypes } from "../../../../models/kernel/index.ts";
import type { Property } from "../../checkers/property.ts";
import { isMessageNamed } from "../../simulator/system.ts";
import { runScenario } from "../run/run.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { scenarioOf } from "./campaign.ts";

/** The limits of the generated runs in which a name is sought. */
const SEARCH = { runs: 200, events: 300_000 };

/** A machine does not declare its messages and timers, so this class observes which of them its runs have. */
export class StaleNameFinder {
  /** A copy of the suite whose runs are observed. */
  readonly suite: AnySuite;
  readonly #original: AnySuite;
  readonly #messages = new Set<string>();
  readonly #timers = new Set<string>();

  constructor(suite: AnySuite, scenario: Scenario) {
    this.#original = suite;
    this.suite = suite;
    // The triggers of a program name its statements and files, which a fix often removes.
    if (suite.walks === undefined) return;
    const system = suite.system(scenario);
    const { schedule, faults, workload } = scenario;
    for (const event of schedule.kind === "script" ? [...schedule.events, ...(schedule.loop ?? [])] : []) {
      if ("message" in event) this.#messages.add(system.messageKind(event.message));
      if (event.kind === "timer") this.#timers.add(event.name);
    }
    for (const { on } of [...faults, ...workload])
      if (on?.effect === "send" && on.detail !== undefined) this.#messages.add(on.detail);
    const observer: Property<MachineTypes> = {
      id: "names",
      kind: "sometimes",
      source: "",
      monitor: () => ({
        onSend: (_process, _to, message) => {
          for (const name of this.#messages) if (isMessageNamed(system, message, name)) this.#messages.delete(name);
        },
        onStep: (_process, _before, _after, input) => {
          if (input.kind === "timer") this.#timers.delete(input.name);
        },
      }),
    };
    this.suite = { ...suite, properties: [...suite.properties, observer] };
  }

  /** Describes the names that neither the runs of {@link suite} so far, nor the scenario's, nor generated ones have had. */
  finish(scenario: Scenario): readonly string[] {
    const { profiles } = this.#original;
    const plan = { seed: 1, profile: profiles["quick"] ?? Object.values(profiles)[0]! };
    const isAnyLeft = () => this.#messages.size + this.#timers.size > 0;
    if (isAnyLeft()) runScenario(this.suite, scenario);
    for (let run = 0, events = 0; run < SEARCH.runs && events < SEARCH.events && isAnyLeft(); run++)
      events += runScenario(this.suite, scenarioOf(this.#original, plan, run)).events;
    return [
      ...[...this.#messages].map((name) => `the message ${JSON.stringify(name)}`),
      ...[...this.#timers].map((name) => `the timer ${JSON.stringify(name)}`),
    ];
  }
}
