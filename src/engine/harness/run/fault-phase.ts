/** The second phase of a run, in which the scenario's faults and operations happen, by their times or by a script. */
import type { MachineTypes, Micros } from "../../../../models/kernel/index.ts";
import { type Remark, remark } from "../../checkers/remarks.ts";
import { pluralize } from "../../narration/numbers.ts";
import { type Agenda, TimedAgenda } from "../../simulator/agenda.ts";
import { ChosenAgenda, pctChooser, randomChooser, replayChooser } from "../../simulator/chooser.ts";
import { armFaultPoint, type FaultInjector } from "../../simulator/faults.ts";
import type { WorldEvent } from "../../simulator/process.ts";
import { type Director, IN_FLIGHT_MAX, ScriptedAgenda } from "../../simulator/script/agenda.ts";
import { ScriptPlayer, type SkippedEvents } from "../../simulator/script/player.ts";
import type { Script } from "../../simulator/script/schema.ts";
import type { World } from "../../simulator/world.ts";
import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { Driver } from "./driver.ts";
import type { Monitors } from "./monitors.ts";
import type { MissedAction } from "./run-result.ts";

const TOO_MANY_MESSAGES = `the script was not played to its end: more than ${IN_FLIGHT_MAX} messages were in flight`;

export class FaultPhase<T extends MachineTypes> {
  /** The queue of events, which orders them as the scenario's schedule says. */
  readonly agenda: Agenda<WorldEvent<T>>;
  readonly #suite: AnySuite;
  readonly #scenario: Scenario;
  readonly #player: ScriptPlayer<T> | null;
  /** The indices of the operations that still wait for their point. */
  readonly #untriggered = new Set<number>();

  /** @param director chooses the events in place of the scenario's script */
  constructor(suite: AnySuite, scenario: Scenario, director: Director<T> | undefined) {
    const { schedule, workload } = scenario;
    this.#suite = suite;
    this.#scenario = scenario;
    const isPlayed = schedule.kind === "script" && director === undefined;
    this.#player = isPlayed ? new ScriptPlayer(schedule.events, workload) : null;
    this.agenda = agendaOf(scenario, this.#player ?? director!);
  }

  /** Lets a script act on the world. */
  attach(world: World<T>): void {
    if (this.agenda instanceof ScriptedAgenda)
      this.agenda.attach(world, (index) => this.#suite.perform(world, this.#scenario.workload[index], index, null));
  }

  /** Schedules the faults, and the operations that no script performs. */
  schedule(driver: Driver<T>, injector: FaultInjector<T>): void {
    const { world } = driver;
    const { faults, workload, schedule } = this.#scenario;
    const scripted = schedule.kind === "script" ? schedule.events : [];
    if (schedule.kind !== "script") world.healUs = this.#healUsIn(world);
    injector.schedule(faults);
    workload.forEach((operation, index) => {
      if (scripted.some((event) => event.kind === "operation" && event.index === index)) return;
      if (operation.on !== undefined) this.#untriggered.add(index);
      world.schedule(world.originUs + Math.round(operation.atMs * 1000), () => {
        if (driver.isHealedEarly) return;
        if (operation.on === undefined) this.#suite.perform(world, operation, index, null);
        else
          armFaultPoint(world, operation.on, (self) => {
            this.#untriggered.delete(index);
            // The process is in the middle of a step, so schedule the operation for right after that step.
            world.schedule(world.now, () => this.#suite.perform(world, operation, index, self));
          });
      });
    });
  }

  /** Runs the world until the time of the heal. A script is played to its end, even if that is later. */
  *play(driver: Driver<T>, monitors: Monitors<T>): Generator<Micros, void> {
    const { world } = driver;
    const healUs = this.#healUsIn(world);
    if (!(this.agenda instanceof ScriptedAgenda)) return yield* driver.runUntil(healUs);
    const { loop } = this.#scenario.schedule as Script;
    yield* driver.runUntil(Number.POSITIVE_INFINITY);
    if (!driver.isRunning()) return;
    if (driver.isHealedEarly) return this.agenda.endScript(null);
    if (this.#player?.isAtEnd === false) monitors.leaveUndecided(TOO_MANY_MESSAGES);
    const isOver = world.now > healUs;
    if (isOver && !monitors.needsHeal) return;
    this.agenda.endScript(loop === undefined ? null : new ScriptPlayer<T>(loop, [], true));
    if (!isOver) yield* driver.runUntil(healUs);
  }

  #healUsIn({ originUs }: World<T>): Micros {
    return originUs + Math.round(this.#scenario.phases.chaosMs * 1000);
  }

  /** Says what a script has left untested. */
  remarks(monitors: Monitors<T>): readonly Remark[] {
    if (this.#player === null) return [];
    const { skipped } = this.#player;
    return [
      ...(skipped === null ? [] : [remarkOnSkipped(skipped)]),
      ...(monitors.skipsLiveness() ? [remark("script/no-heal")] : []),
    ];
  }

  /** Returns the faults and operations that have not happened. */
  missedActions(world: World<T>, injector: FaultInjector<T>): readonly MissedAction[] {
    const faults = this.#scenario.faults.flatMap((_, index): MissedAction[] => {
      const hasTarget = injector.attempts.get(index);
      return hasTarget ? [] : [{ list: "faults", index, cause: hasTarget === undefined ? "untriggered" : "noTarget" }];
    });
    const operations = [...this.#untriggered].map(
      (index) => ({ list: "workload", index, cause: "untriggered" }) as const,
    );
    const skipped = [...world.skippedOperations].map(
      ([index, reason]) => ({ list: "workload", index, cause: "noTarget", reason }) as const,
    );
    const losses = injector.refusedLosses.map((index) => ({ list: "stayDown", index, cause: "noTarget" }) as const);
    return [...faults, ...operations, ...skipped, ...losses];
  }
}

/** Creates the agenda that chooses the events of a run as the scenario's schedule says. */
function agendaOf<T extends MachineTypes>(scenario: Scenario, director: Director<T>): Agenda<WorldEvent<T>> {
  const { schedule, seed } = scenario;
  switch (schedule.kind) {
    case "timed":
      return new TimedAgenda();
    case "pct":
      return new ChosenAgenda(pctChooser(seed, schedule.depth, schedule.steps), schedule.windowMs * 1000);
    case "random":
      return new ChosenAgenda(randomChooser(seed), schedule.windowMs * 1000);
    case "replay":
      return new ChosenAgenda(replayChooser(schedule.choices), schedule.windowMs * 1000);
    case "script":
      return new ScriptedAgenda(schedule.allows, director);
  }
}

function remarkOnSkipped({ first, reason, count }: SkippedEvents): Remark {
  const later = count > 1 ? `; it also skips ${pluralize(count - 1, "later event")}` : "";
  return remark("script/skipped-events", first, `a script skips ${first}, because ${reason}${later}`);
}
