/** Turns a path of a small world into a scenario of the suite. */
import { deepEqual } from "../../../../models/kernel/equality.ts";
import type { Scripted } from "../../../engine/explorer/explore.ts";
import { runScenario } from "../../../engine/harness/run/run.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import type { Director, ScriptedAgenda } from "../../../engine/simulator/script/agenda.ts";
import { dataOf, ScriptPlayer } from "../../../engine/simulator/script/player.ts";
import type { ScriptEvent } from "../../../engine/simulator/script/schema.ts";
import type { World } from "../../../engine/simulator/world.ts";
import type { RaftOperation, RaftScenario } from "../scenario.ts";
import type { RaftSuiteTypes } from "../system.ts";
import { inFirstRound, isLate, type WorldMessage } from "./members.ts";

type Agenda = ScriptedAgenda<RaftSuiteTypes>;

/**
 * Plays a path in the simulator, and returns the scenario of that run. The path has neither times nor rounds of
 * heartbeats, so the script gets them from the run.
 */
export function imitate(
  suite: AnySuite,
  base: RaftScenario,
  [script, workload]: Scripted<RaftOperation>,
): RaftScenario {
  const left = [...script.events];
  const events: ScriptEvent[] = [];
  const director: Director<RaftSuiteTypes> = {
    next(agenda, world) {
      while (left.length > 0) {
        const event = waitBefore(left[0]!, agenda, world) ?? withRealMessage(left.shift()!, agenda);
        const choice = new ScriptPlayer<RaftSuiteTypes>([event], workload).next(agenda, world);
        if (choice === null) continue;
        events.push(event);
        return choice;
      }
      return null;
    },
  };
  const scenario: RaftScenario = { ...base, schedule: { kind: "script", ...script }, workload };
  runScenario(suite, scenario, { director, properties: [] });
  return { ...scenario, schedule: { kind: "script", ...script, events } };
}

/** Returns the wait after which a message is late, or null if it needs none. */
function waitBefore(event: ScriptEvent, { now }: Agenda, world: World<RaftSuiteTypes>): ScriptEvent | null {
  if (event.kind !== "deliver") return null;
  const { status, state, clock } = world.process(event.to);
  if (status !== "up" || !isLate(event.message as unknown as WorldMessage, state.config)) return null;
  const us = state.leaderContactAt + state.config.electionTimeoutUs - clock.monotonic(now);
  return us > 0 ? { kind: "wait", ms: Math.ceil(us / 1000) } : null;
}

function withRealMessage(event: ScriptEvent, { messages, repeatable }: Agenda): ScriptEvent {
  if (event.kind !== "deliver") return event;
  const { isEarly: _, ...wanted } = event.message as unknown as WorldMessage;
  const real = [...repeatable, ...messages].findLast(
    ({ event: { from, process, payload } }) =>
      from === event.from && process!.id === event.to && deepEqual(inFirstRound(payload as WorldMessage), wanted),
  );
  return { ...event, message: dataOf(real?.event.payload ?? wanted) };
}

/** Names the events of a path, without its waits. */
export function describeSteps([{ events }, workload]: Scripted<RaftOperation>): string[] {
  const describe = (event: Exclude<ScriptEvent, { readonly kind: "wait" | "lose" | "start" }>): string => {
    if (event.kind === "deliver")
      return `${event.to} receives ${(event.message as unknown as WorldMessage).kind} from ${event.from}`;
    if (event.kind === "timer") return `the ${event.name} timer of ${event.process} fires`;
    if (event.kind === "operation") return `${workload[event.index]!.to} is asked to ${workload[event.index]!.kind}`;
    return `${event.process} ${event.kind === "restart" ? "restarts" : "crashes"}`;
  };
  return events.flatMap((event) =>
    event.kind === "wait" || event.kind === "lose" || event.kind === "start"
      ? []
      : `${describe(event)}${"interruptedBy" in event ? ", and a crash interrupts the step" : ""}`,
  );
}
