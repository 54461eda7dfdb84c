import type { SuiteDefinition } from "../api/simulate.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import type { Supervision } from "../engine/simulator/system.ts";
import { noCrashLoop } from "./deployment/crash-loops.ts";
import type { SetupProgram } from "./deployment/options.ts";
import { setupOf } from "./deployment/setup.ts";
import { hostsOf } from "./messages/options.ts";
import { builtInOf, type ProgramSimulation, programSuiteDefinition } from "./program.ts";
import { applySettings, stringifyValues } from "./program-settings.ts";
import { CALENDAR_START_MS } from "./sandbox/calendar.ts";
import { diskStateOf } from "./sandbox/node/disk-state.ts";
import { firstUnsupportedCallOrStall, type ProgramTypes, realmOfState } from "./sandbox/node/machine.ts";
import { prepareProgram } from "./sandbox/programs.ts";
import { formatRedisMessage } from "./sandbox/redis/wording.ts";
import { mustRecoverUnprobed, unprobedHooks } from "./stalls.ts";
import { programPlatform } from "./timing/generator.ts";
import { waitingForAnswers } from "./timing/open-requests.ts";

const FAULTS: readonly Fault["kind"][] = [
  "crash",
  "kill",
  "partition",
  "pause",
  "storm",
  "clog",
  "terminate",
  "rollingRestart",
  "reset",
  "halfOpen",
];

/**
 * Returns the definition of a suite that runs a program under a supervisor, after its setup programs, with run lengths
 * that are adapted to its timers.
 */
export function deployedProgram(simulation: ProgramSimulation): SuiteDefinition<ProgramTypes> {
  const { setup = [], graceMs, chaosMs, settleMs, mayExit = simulation.restart !== undefined } = simulation;
  if (!mayExit && simulation.restart !== undefined) throw new Error("restart: has no effect with mayExit: false");
  const { restart = mayExit ? "on-failure" : "never" } = simulation;
  const isRestarted = (exitCode: number) => restart === "always" || (restart === "on-failure" && exitCode !== 0);
  const nodes = hostsOf(simulation);
  const services = simulation.services ?? {};
  const jobs = new Map(
    setup.map((one, i): [string, SetupProgram] => [
      `setup-${i + 1}`,
      typeof one === "string" || one instanceof URL ? { program: one } : one,
    ]),
  );
  // Pass each setup program to the suite definition as a service that never fails.
  const hosts = [...jobs].map(([id, job]) => {
    if (id in services) throw new Error(`services: ${id} is the name of a host of the setup`);
    const env = { ...applySettings(simulation, nodes[0]!, nodes).env, ...stringifyValues(job.env) };
    return [id, { ...job, env, mayFail: false }];
  });
  const definition = programSuiteDefinition({
    ...simulation,
    mayExit,
    properties: [...simulation.properties, ...(mayExit ? [noCrashLoop(isRestarted)] : [])],
    services: { ...services, ...Object.fromEntries(hosts) },
  });
  // A command-line tool from node_modules needs the project root of the tested program.
  const { root, goPeers = [] } = definition.configOf(nodes[0]!, 0);
  for (const { program } of jobs.values()) prepareProgram(program, undefined, root);
  const supervision = (): Supervision<ProgramTypes> => ({
    sigterm: { kind: "sigterm" },
    restarts({ state: { exitCode }, config }) {
      const disk = diskStateOf(config);
      disk.hasRefusedDamage ||= exitCode !== 0 && disk.isDamaged && !disk.hasReturnedError;
      const awaitsDisk = exitCode !== 0 && disk.hasReturnedError && simulation.restart !== "never";
      // After an unsupported call the run is undecided, so further restarts would only cost time.
      return (isRestarted(exitCode!) || awaitsDisk) && firstUnsupportedCallOrStall(config) === null;
    },
    isReady: ({ state, config }) => config.channel !== undefined || realmOfState(state).status.isListening,
    ...(simulation.startInOrder === true && { startOrder: [...Object.keys(services), ...nodes] }),
    ...(jobs.size > 0 && { setup: setupOf(Object.keys(services), jobs) }),
  });
  const isMaelstrom = simulation.maelstrom !== undefined;
  const isLibrary = simulation.library !== undefined;
  const hasRedis = Object.values(services).some(({ wording }) => wording === formatRedisMessage);
  const builtIn = builtInOf(services);
  const hasNode = [...nodes, ...Object.keys(services)].some((id) => !goPeers.includes(id) && !builtIn.includes(id));
  const isQuiet = mustRecoverUnprobed(simulation);
  return {
    ...definition,
    ...(isQuiet && { isQuiet, more: { ...definition.more, unprobed: unprobedHooks(simulation) } }),
    mayExitWhenIdle: hasNode && !isMaelstrom && !isLibrary,
    calendarStartMs: CALENDAR_START_MS,
    maelstromClients: isMaelstrom,
    scenarioKind: { kind: "program", isMaelstrom, isLibrary, hasRedis, engines: definition.engines ?? {} },
    faults: simulation.faults ?? FAULTS,
    workload: waitingForAnswers(definition.workload!),
    configOf(id, ...rest) {
      const config = definition.configOf(id, ...rest);
      return jobs.has(id) ? { ...config, root, args: jobs.get(id)!.args ?? [] } : config;
    },
    supervision,
    platform: programPlatform(
      { chaosMs, settleMs },
      { deployed: nodes, ...(graceMs !== undefined && { graceMs }) },
      { jobs: [...jobs.keys()], builtIn, goHosts: goPeers, isQuiet },
    ),
  };
}
