/** Finds the messages and timers that a saved scenario names, but that its system no longer has. */
import { isObject, type MachineTypes } from "../../../../models/kernel/index.ts";
import type { Property } from "../../checkers/property.ts";
import { dataOf } from "../../simulator/script/player.ts";
import type { ScriptEvent } from "../../simulator/script/schema.ts";
import { isMessageNamed } from "../../simulator/system.ts";
import { resetMessage } from "../../simulator/tcp.ts";
import { runScenario } from "../run/run.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import { scenarioOf } from "./campaign.ts";

/** The limits of the generated runs in which a name is sought. */
const SEARCH = { runs: 200, events: 300_000 };

/** A message or a timer, as an event of a script has it. */
interface Place {
  readonly kind: string;
  readonly process?: string;
  readonly from?: string;
  readonly to?: string;
  readonly message?: unknown;
}

/** A machine does not declare its messages and timers, so this class observes which of them its runs have. */
export class StaleNameFinder {
  /** A copy of the suite whose runs are observed. */
  readonly suite: AnySuite;
  readonly #original: AnySuite;
  readonly #messages = new Set<string>();
  readonly #timers = new Set<string>();
  /** The names that runs have had at each place, while some name of the scenario was still missing. */
  readonly #seen = new Map<string, Set<string>>();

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
    // The network makes this message, so its name cannot change.
    if (system.isTcp === true) this.#messages.delete(resetMessage().kind);
    const observer: Property<MachineTypes> = {
      id: "names",
      kind: "sometimes",
      source: "",
      monitor: () => ({
        onSend: ({ id: from }, to, message) => {
          if (this.#messages.size > 0)
            this.#see({ kind: "deliver", from, to, message: dataOf(message) }, system.messageKind(message));
          for (const name of this.#messages) if (isMessageNamed(system, message, name)) this.#messages.delete(name);
        },
        onStep: ({ id: process }, _before, _after, input) => {
          if (input.kind !== "timer" || this.#timers.size === 0) return;
          this.#see({ kind: "timer", process }, input.name);
          this.#timers.delete(input.name);
        },
      }),
    };
    this.suite = { ...suite, properties: [...suite.properties, observer] };
  }

  #see(place: Place, name: string): void {
    this.#seen.getOrInsert(placeOf(place), new Set()).add(name);
  }

  /**
   * Returns a script with today's names in place of those that {@link finish} has not found. Returns null unless each
   * of them has exactly one successor that the script does not list: a timer of the same process, or a message with the
   * same link and fields.
   */
  renamed(scenario: Scenario): Scenario | null {
    const { schedule, workload, faults } = scenario;
    if (schedule.kind !== "script") return null;
    if ([...faults, ...workload].some(({ on }) => this.#messages.has(on?.detail ?? ""))) return null;
    const system = this.#original.system(scenario);
    const nameOf = (event: ScriptEvent) =>
      event.kind === "timer" ? event.name : "message" in event ? system.messageKind(event.message) : "";
    const listed = [...schedule.events, ...(schedule.loop ?? [])].map(nameOf);
    const rename = (event: ScriptEvent): ScriptEvent | null => {
      if (!(event.kind === "timer" ? this.#timers : this.#messages).has(nameOf(event))) return event;
      const successors = [...(this.#seen.get(placeOf(event)) ?? [])].filter((name) => !listed.includes(name));
      return successors.length === 1 ? withName(event, nameOf(event), successors[0]!) : null;
    };
    const [events, loop] = [schedule.events.map(rename), schedule.loop?.map(rename)];
    if ([...events, ...(loop ?? [])].includes(null)) return null;
    return { ...scenario, schedule: { ...schedule, events, ...(loop && { loop }) } as Scenario["schedule"] };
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

/** Returns what a rename keeps: the process of a timer, or the link and the fields of a message. */
function placeOf({ process, from, to, message }: Place): string {
  return JSON.stringify([process, from, to, isObject(message) && Object.keys(message).sort()]);
}

function withName(event: ScriptEvent, old: string, name: string): ScriptEvent {
  if (event.kind === "timer") return { ...event, name };
  if (!("message" in event)) return event;
  const rename = (value: unknown) => (value === old ? name : value);
  const { message } = event;
  const fields = isObject(message) && Object.entries(message).map(([key, value]) => [key, rename(value)]);
  return { ...event, message: fields ? Object.fromEntries(fields) : rename(message) };
}
