import type { MachineTypes } from "../../../../models/kernel/index.ts";
import { type Agenda, TimedAgenda } from "../../simulator/agenda.ts";
import { ChosenAgenda, pctChooser, randomChooser, replayChooser } from "../../simulator/chooser.ts";
import type { WorldEvent } from "../../simulator/process.ts";
import { type Director, ScriptedAgenda } from "../../simulator/script/agenda.ts";
import type { Scenario } from "../suite/scenario.ts";

/** Creates the agenda that chooses the events of a run as the scenario's schedule says. */
export function agendaOf<T extends MachineTypes>(scenario: Scenario, director: Director<T>): Agenda<WorldEvent<T>> {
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
