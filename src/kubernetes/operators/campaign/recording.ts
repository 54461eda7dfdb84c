/** Extends a cluster's suite with a {@link Recorder} in each run, and with the faults that are triggered by a write. */

import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Micros, ProcessId } from "../../../../models/kernel/index.ts";
import { type Remark, remark } from "../../../engine/checkers/remarks.ts";
import type { RunClients } from "../../../engine/harness/suite/run-hooks.ts";
import type { Suite } from "../../../engine/harness/suite/suite.ts";
import { FAULT_LABEL } from "../../../engine/narration/faults.ts";
import { formatMicros, joinNames } from "../../../engine/narration/text.ts";
import { noticeEvent } from "../../../engine/simulator/trace.ts";
import type { World } from "../../../engine/simulator/world.ts";
import { shareSteps } from "../../../programs/sandbox/go/execution.ts";
import { type GoFrame, shortNameOf } from "../../../programs/sandbox/go/output/stack.ts";
import { STEP_CACHES_MAX } from "../../../programs/sandbox/go/wasm/module.ts";
import { isProgramConfig } from "../../../programs/sandbox/node/program-config.ts";
import { commandApiServers } from "../../cluster/api-faults/inject.ts";
import type { ClusterSpec } from "../../cluster/scenario/schema.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { isApiFault } from "../cluster/api-faults.ts";
import { answersOf } from "../cluster/pods/unanswered.ts";
import { type clusterParts, errorAmong, type OperatorScenario } from "../cluster/suite.ts";
import type { OperatorTypes } from "../cluster/system.ts";
import {
  CALL_FAULTS,
  describeWrite,
  isServiceCall,
  isWriteFault,
  type Write,
  type WriteFault,
  writeFaultOf,
} from "./faults.ts";
import type { IgnoreRules } from "./ignore.ts";
import { Interceptor } from "./interceptor.ts";
import { Recorder } from "./recorder.ts";
import {
  ALL_VARIANTS,
  addedNodesOf,
  isCommand,
  isRestart,
  isStep,
  type Operation,
  REFERENCE_SEED,
  type Scenario,
} from "./scenario.ts";
import { describeSite, keyOfStack, Senders } from "./senders.ts";

export type ClusterParts = ReturnType<typeof clusterParts>;
export type RecordingSuite = Suite<OperatorTypes, ClusterSpec, Operation, Scenario>;

/**
 * The host of a standby replica. If the operator has a single replica, the standby runs from the moment that replica is
 * paused.
 */
const STANDBY = "operator-2";

/**
 * Creates a suite that records each run of the operator.
 *
 * @param onRun is called before anything happens in a run. It returns the hooks that say whether the run must continue,
 *   which obligations it has met, and what to remark
 */
export function recordingSuite(
  parts: ClusterParts,
  ignored: IgnoreRules,
  onRun: (
    recorder: Recorder,
    scenario: Scenario,
    world: World<OperatorTypes>,
  ) => Pick<RunClients<OperatorTypes>, "isBusy" | "continuesAtRest" | "obligations" | "remarks">,
): RecordingSuite {
  const base = parts.suite;
  const interceptors = new WeakMap<object, Interceptor>();
  const runs = new WeakMap<object, { readonly recorder: Recorder; kubeletOf(node: string): ProcessId }>();
  const hasStandby = ({ workload }: Scenario) =>
    parts.ids.length === 1 && workload.some(({ kind }) => kind === "pausedLeader");
  return {
    ...(base as unknown as RecordingSuite),
    contradiction(scenario) {
      const { workload, ...rest } = withAddedNodes(scenario);
      const taken = topologyOf(scenario.system).nodes;
      const again = workload.findIndex((operation) => operation.kind === "addNode" && taken.includes(operation.node));
      if (again >= 0) return { path: ["workload", again, "node"], message: "the cluster has this node from the start" };
      const unfit = workload.findIndex(isUnfitForCall);
      if (unfit >= 0)
        return { path: ["workload", unfit, "kind"], message: `a call can only get ${joinNames(CALL_FAULTS)}` };
      return errorAmong(workload, isCommand, (commands) => base.contradiction({ ...rest, workload: commands }));
    },
    system(scenario) {
      const ids = hasStandby(scenario) ? [...parts.ids, STANDBY] : parts.ids;
      const interceptor = new Interceptor(ids);
      const system = parts.systemOf(withAddedNodes(scenario) as OperatorScenario, ids, (server) =>
        interceptor.wrap(server),
      );
      interceptors.set(system, interceptor);
      return system;
    },
    clients(world, scenario) {
      const hasObjects = parts.followed.resolve(scenario).system.objects.length > 0;
      const recorder = new Recorder(world, ignored, hasObjects, addedNodesOf(scenario));
      const interceptor = interceptors.get(world.system)!;
      const senders = new Senders(world);
      const sites = new Set<string>();
      const injected: string[] = [];
      const healUs = Math.round(scenario.phases.chaosMs * 1000);
      const lastsUs = (fault: WriteFault) =>
        world.now >= healUs
          ? null
          : Math.min(healUs - world.now, "durationMs" in fault ? Math.round((fault.durationMs ?? 0) * 1000) : 0);
      interceptor.connect({
        recorder,
        onWrite: (write, call, program) => recorder.onWrite(write, call, keyOfStack(senders.of(program, write))),
        lastsUs,
        now: () => world.now,
        inject(fault, write, program) {
          const us = lastsUs(fault);
          if (us === null) return;
          injected.push(`${fault.kind} at "${describeWrite(write)}"`);
          recorder.onFault(us);
          const stack = senders.of(program, write);
          if (stack.length > 0) sites.add(describeSite(write, stack));
          world.schedule(world.now, () => inject(world, { fault, write, program, us, stack }, recorder));
        },
      });
      const answers = answersOf(world.processes)!;
      answers.intercept = (call, program, perform) => {
        const error = interceptor.interceptCall(call, program, perform);
        if (error !== null) recorder.faultErrors.onError(error.message, world.now);
        return error;
      };
      const sharedUs = sharedUntilUs(scenario);
      const isWorthRecording = () =>
        injected.length === 0 && world.now < Math.min(sharedUs, Math.max(healUs, recorder.activeUs) + SHARED_IDLE_US);
      if (parts.ids.length <= STEP_CACHES_MAX)
        for (const { config } of world.processes) if (isProgramConfig(config)) shareSteps(config, isWorthRecording);
      const { kubelets, nodes } = topologyOf(withAddedNodes(scenario).system);
      const kubeletOf = (node: string) => kubelets[nodes.indexOf(node)]!;
      for (const node of addedNodesOf(scenario)) world.retire(kubeletOf(node));
      runs.set(world, { recorder, kubeletOf });
      if (hasStandby(scenario)) world.schedule(0, () => world.kill(STANDBY, "waits as a standby"));
      const hooks = onRun(recorder, scenario, world);
      return {
        ...recorder.observer,
        ...hooks,
        tally: () => undefined,
        faultSite: () => (sites.size === 0 ? null : [...sites].join(", and at ")),
        injectedFaults() {
          const all = [...injected, ...describeTimedFaults(scenario, world.now)];
          return all.length === 0 ? null : joinNames(all, FAULTS_SHOWN);
        },
        remarks: () => [...interceptor.waiting.flatMap(remarksOnMissed), ...(hooks.remarks?.() ?? [])],
      };
    },
    probe(world, poll) {
      runs.get(world)!.recorder.onPoll();
      base.probe(world, poll);
    },
    perform(world, operation, index, self) {
      const { recorder, kubeletOf } = runs.get(world)!;
      if (isStep(operation)) recorder.onOperation();
      if (isApiFault(operation)) recorder.onFault(operation.durationMs * 1000);
      if (isWriteFault(operation)) interceptors.get(world.system)!.arm(writeFaultOf(operation));
      else if (operation.kind === "addNode") world.reinstate(kubeletOf(operation.node));
      else if (operation.kind !== "wait" && !isRestart(operation)) base.perform(world, operation, index, self);
    },
  };
}

function isUnfitForCall(operation: Operation): boolean {
  return (
    isWriteFault(operation) && isServiceCall(operation.write) && !CALL_FAULTS.some((kind) => kind === operation.kind)
  );
}

/** Returns a scenario whose cluster also has the hosts of the nodes that join later. */
function withAddedNodes(scenario: Scenario): Scenario {
  const added = addedNodesOf(scenario);
  if (added.length === 0) return scenario;
  const nodeNames = [...topologyOf(scenario.system).nodes, ...added];
  return { ...scenario, system: { ...scenario.system, nodes: nodeNames.length, nodeNames } };
}

/** Steps are not recorded after this much idle time, because most runs perform the user's next step sooner. */
const SHARED_IDLE_US = 8_000_000;

/** Returns the time until which a run is likely to equal other runs, unless a write triggers a fault. */
function sharedUntilUs(scenario: Scenario): Micros {
  const { seed } = scenario;
  if (seed < REFERENCE_SEED || seed >= REFERENCE_SEED + ALL_VARIANTS) return 0;
  // Reference runs use faults at the time 0 to start late.
  return Math.min(...timedFaultsOf(scenario).flatMap(({ atMs }) => (atMs > 0 ? atMs * 1000 : [])));
}

/** Returns the faults that begin at a time rather than at a write. */
function timedFaultsOf({ workload, faults }: Scenario) {
  return [...workload.filter(isApiFault), ...faults];
}

const FAULTS_SHOWN = 4;

/** Describes the timed faults whose time has come. */
function describeTimedFaults(scenario: Scenario, nowUs: Micros): readonly string[] {
  return timedFaultsOf(scenario)
    .filter((fault) => fault.atMs * 1000 <= nowUs && !("on" in fault))
    .map((fault) => {
      const subject = "resource" in fault ? fault.resource : "target" in fault ? fault.target : undefined;
      const length = "durationMs" in fault ? ` for ${formatMicros(fault.durationMs * 1000)}` : "";
      return `${fault.kind}${subject === undefined ? "" : ` of ${subject}`} at ${formatMicros(fault.atMs * 1000)}${length}`;
    });
}

interface Injection {
  readonly fault: WriteFault;
  readonly write: Write;
  readonly program: ProcessId;
  /** How long the fault lasts. */
  readonly us: Micros;
  /** The operator's code that has sent the write, innermost first. */
  readonly stack: readonly GoFrame[];
}

const SHOWN_FRAMES = 6;

/** Returns a remark on a fault that was meant for one particular write, as those of failure files are. */
function remarksOnMissed({ kind, write: { verb, resource, key } }: WriteFault): readonly Remark[] {
  if (verb === undefined || resource === undefined || key === undefined) return [];
  return [remark("scenario/missed-write", describeWrite({ verb, resource, key }), kind)];
}

function inject(world: World<OperatorTypes>, what: Injection, recorder: Recorder): void {
  const { fault, program, us } = what;
  world.countFault(fault.kind);
  const notice = noticeEvent({ kind: "suiteFault" });
  world.tell(() => `${FAULT_LABEL} ${describeInjection(what)}`, notice);
  for (const frame of what.stack.slice(0, SHOWN_FRAMES))
    world.tell(() => `  at ${frame.file}:${frame.line} (${shortNameOf(frame)})`, notice);
  if (fault.kind === "crashAfterWrite") {
    world.kill(program);
    world.schedule(world.now + us, () => world.boot(program));
  } else if (fault.kind === "pausedLeader") {
    world.pause(program);
    world.boot(STANDBY);
    world.schedule(world.now + us, () => {
      world.unpause(program);
      recorder.onInterruption();
    });
  } else if (fault.kind === "staleFromWrite") {
    const only = fault.resource !== undefined && { resource: fault.resource };
    const command = { name: `stale-${world.now}`, fault: { kind: "staleApiServer", ...only }, lastsUs: us } as const;
    commandApiServers(world as unknown as World<ClusterTypes>, command);
  }
}

function describeInjection({ fault, write, program, us }: Injection): string {
  const request = `"${describeWrite(write)}"`;
  const time = formatMicros(us);
  const stale = ("resource" in fault ? fault.resource : undefined) ?? "state";
  return {
    crashAfterWrite: `${program} is killed for ${time} right after ${request}`,
    lostAnswer: `${request} takes effect, but ${program} gets a timeout`,
    slowAnswer: `${request} takes effect, but ${program} gets the answer only after ${time}`,
    conflict: `somebody else changes the object right before ${request} of ${program}`,
    failedWrite: `${request} of ${program} fails with an internal error${us > 0 ? `, and keeps failing for ${time}` : ""}`,
    laggingCache: `the cache of ${program} does not show ${request} for ${time}`,
    staleFromWrite: `an API server keeps the ${stale} before ${request} of ${program}`,
    pausedLeader: `${program} is paused for ${time} right after ${request}`,
  }[fault.kind];
}
