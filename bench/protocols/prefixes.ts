/**
 * Starts the search by rounds from the prefixes of the script of a bug. If the search finds the bug after an event but
 * not before it, then that event is the step that the search does not take.
 */

import { join } from "node:path";
import type { MachineTypes } from "../../models/kernel/index.ts";
import { withTraps } from "../../src/api/contract/traps.ts";
import { runScenario } from "../../src/engine/harness/run/run.ts";
import type { Scenario } from "../../src/engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../src/engine/harness/suite/suite.ts";
import { Execution } from "../../src/engine/rounds/execution.ts";
import { digestOf } from "../../src/engine/rounds/fields.ts";
import { RoundSearch } from "../../src/engine/rounds/search.ts";
import { environmentOf, runSuspect } from "../../src/engine/searches/rounds.ts";
import { streamKey } from "../../src/engine/simulator/random.ts";
import type { Director } from "../../src/engine/simulator/script/agenda.ts";
import { ScriptPlayer } from "../../src/engine/simulator/script/player.ts";
import type { Script } from "../../src/engine/simulator/script/schema.ts";
import { type Move, moveOf } from "../../src/engine/walks/prefix.ts";
import { suitesIn } from "../../src/runner/loader/suites.ts";
import { loadScenario } from "../../src/runner/scenarios/scenarios.ts";
import type { Figure } from "../figures.ts";
import { scratchFolder } from "../files.ts";
import { MAIN, SCRIPTS, writeProject } from "./catalogue.ts";
import { SEEDS, SELECTION } from "./measure.ts";

/** The steps that the search gets from each prefix and seed. */
const STEPS_MAX = Number(process.env["SEATRIAL_BENCH_STEPS"] ?? 50_000);
/** After this many prefixes in a row without a find, the shorter ones are not tried. */
const MISSES_MAX = 4;

/** Prints the steps until each find, and reports the shortest prefix of each script from which most seeds find its bug. */
export async function protocolPrefixes(): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const [id, file] of SCRIPTS) {
    if (!SELECTION.test(id)) continue;
    const suite = await loadProtocol(id);
    const script = new ScriptPrefixes(suite, loadScenario([suite], file).scenario);
    const { events } = script;
    let shortest = events.length;
    for (let length = events.length - 1, misses = 0; length >= 0 && misses < MISSES_MAX; length--) {
      const steps = SEEDS.map((seed) => script.stepsToFind(length, Number(seed), STEPS_MAX));
      const finds = steps.filter((count) => count !== null).length;
      if (2 * finds > SEEDS.length) shortest = length;
      misses = finds === 0 ? misses + 1 : 0;
      const cells = steps.map((count) => String(count ?? "missed").padStart(7));
      console.error(id, String(length).padStart(3), ...cells, JSON.stringify(events[length]));
    }
    const last = shortest === 0 ? "" : `, up to ${JSON.stringify(events[shortest - 1])}`;
    figures.push({ name: id, value: shortest, unit: "events", note: `of ${events.length}${last}` });
  }
  return figures;
}

async function loadProtocol(id: string): Promise<AnySuite> {
  using scratch = scratchFolder();
  writeProject(scratch.path, id);
  return (await suitesIn(join(scratch.path, MAIN)))[0]!;
}

/** Overdue timers fire at other times in the search, so a message is known by a hash of its content, not by its number. */
type ScriptMove = Move & { readonly content: number };

/** A script, from whose prefixes searches can start. */
export class ScriptPrefixes {
  readonly events: Script["events"];
  readonly #suite: AnySuite;
  readonly #base: Scenario;
  readonly #moves: readonly ScriptMove[];

  /** @throws Error if an event of the script is impossible, or if the script shows no bug */
  constructor(suite: AnySuite, scenario: Scenario) {
    this.events = (scenario.schedule as Script).events;
    this.#suite = suite;
    this.#base = { ...scenario, phases: { ...scenario.phases, chaosMs: suite.profiles["quick"]!.chaosMsMax } };
    this.#moves = movesOf(suite, scenario, this.events);
  }

  /** Searches from the first `length` events. Returns the steps until the simulator confirms a violation, or null. */
  stepsToFind(length: number, seed: number, stepsMax: number): number | null {
    return withTraps(() => {
      const suite = this.#suite;
      const environment = environmentOf(suite, this.#base, suite.profiles["quick"]!.operationsMax, false)!;
      const origin = Execution.start(environment, 0);
      for (const move of this.#moves.slice(0, length)) this.#repeat(move, origin);
      const search = new RoundSearch(environment, suite.properties, streamKey(seed, "rounds"), origin);
      while (search.work < stepsMax) {
        const suspect = search.advance();
        const verdict = suspect && runSuspect(suite, this.#base, suspect).result.verdict;
        if (verdict?.kind === "violated") return search.work;
      }
      return null;
    });
  }

  #repeat({ kind, process, sender, which, crash, content }: ScriptMove, execution: Execution): void {
    const { messages, processes } = execution;
    switch (kind) {
      case "deliver": {
        const equal = messages.sent.filter(
          ({ from, to, payload }) => from === sender && to === process && digestOf(payload) === content,
        );
        if (equal.length === 0) throw new Error("The search has not sent a message that the script delivers.");
        execution.deliver(equal.find((one) => messages.isWaiting(one)) ?? equal[0]!);
        break;
      }
      case "timer":
        execution.fire(processes[process]!.timers.find(({ name }) => name === which)!);
        break;
      case "operation": {
        const operation = this.#base.workload[which as number]!;
        execution.request({ operation, process, body: this.#suite.walks!.screening!.requestOf(operation) });
        break;
      }
      case "stop":
        execution.stop(process, crash!);
        break;
      case "restart":
        execution.restart(process);
        break;
      case "lose":
        // The search never loses a message, but leaves it in flight.
        break;
      default:
        throw new Error(`A prefix cannot have an event of the kind ${kind}.`);
    }
  }
}

/** Lets the simulator play a script, and returns the move that each event stands for. */
function movesOf(suite: AnySuite, scenario: Scenario, events: Script["events"]): readonly ScriptMove[] {
  const player = new ScriptPlayer<MachineTypes>(events, scenario.workload);
  const moves: ScriptMove[] = [];
  const director: Director<MachineTypes> = {
    next(agenda, world) {
      const choice = player.next(agenda, world);
      const content = choice?.kind === "take" ? digestOf(choice.pending.event.payload) : 0;
      if (choice !== null) moves.push({ ...moveOf(choice, agenda, world), content });
      return choice;
    },
  };
  const { verdict } = runScenario(suite, scenario, { director });
  if (player.skipped !== null) throw new Error(`${player.skipped.first} is impossible: ${player.skipped.reason}.`);
  if (verdict.kind !== "violated") throw new Error("The script violates no property.");
  return moves;
}
