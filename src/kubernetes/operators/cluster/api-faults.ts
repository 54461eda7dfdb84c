import * as Schema from "effect/Schema";
import type { ApiServerState } from "../../../../models/apiserver/types.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Micros, ProcessId } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { described } from "../../../engine/harness/suite/schema.ts";
import { durationFields, startFields } from "../../../engine/simulator/fault-fields.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { World } from "../../../engine/simulator/world.ts";
import { commandApiServers } from "../../cluster/api-faults/inject.ts";
import { progressOf } from "../../cluster/api-faults/machine.ts";
import { API_FAULTS } from "../../cluster/api-faults/schema.ts";
import { resolveResource } from "../../cluster/kubectl/resources.ts";
import { CommandError } from "../../cluster/kubectl/types.ts";
import { currentObjects } from "../../cluster/system/objects.ts";

function operation<const Kind extends keyof typeof API_FAULTS>(kind: Kind, description: string) {
  const fields = { kind: Schema.Literal(kind), atMs: startFields.atMs, ...durationFields, ...API_FAULTS[kind].fields };
  return described(Schema.Struct(fields), description);
}

/**
 * A fault that makes the API servers give programs stale data or withhold watch events. It is part of the workload,
 * because only clusters have such faults.
 */
export const ApiFaultOperationSchema = Schema.Union([
  operation("staleApiServer", "Programs that start or list again get an older state, if they accept a cached one."),
  operation("watchGap", "The programs' watches get no events, and then expire, so that they miss states."),
]);

export type ApiFaultOperation = typeof ApiFaultOperationSchema.Type;

export function isApiFault(operation: { readonly kind: string }): operation is ApiFaultOperation {
  return Object.hasOwn(API_FAULTS, operation.kind);
}

export function performApiFault(world: World<ClusterTypes>, operation: ApiFaultOperation, index: number): void {
  const { atMs: _, durationMs, ...fault } = operation;
  const view = { objects: <O extends KubeObject>(resource: string) => currentObjects<O>(world.processes, resource) };
  try {
    const named =
      fault.resource === undefined ? fault : { ...fault, resource: resolveResource(view, fault.resource).name };
    const name = `${fault.kind}-${index}`;
    const lastsUs = Math.round(durationMs * 1000);
    commandApiServers(world, { name, fault: named, lastsUs });
    if (fault.when === undefined) world.countFault(fault.kind);
    else countOnceBegun(world, name, fault.kind, world.now + lastsUs);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    world.tellFaultMissed(fault.kind);
  }
}

const POLL_US = 250_000;

/**
 * Counts an API fault as injected once the object change that triggers it has happened. Polls the API servers until
 * `untilUs`, and then reports the fault as missed.
 */
function countOnceBegun(world: World<ClusterTypes>, name: string, kind: string, untilUs: Micros): void {
  const hasBegun = world.processes.some(
    ({ config, state }) =>
      config.kind === "apiServer" && state !== null && progressOf(state as ApiServerState, name)?.object != null,
  );
  if (hasBegun) world.countFault(kind);
  else if (world.now >= untilUs) world.tellFaultMissed(kind);
  else world.schedule(Math.min(untilUs, world.now + POLL_US), () => countOnceBegun(world, name, kind, untilUs));
}

/**
 * The time at which the user's programs start, and therefore the earliest time for a generated stale API server or
 * watch gap.
 */
const FIRST_MS = 3000;

const RESTARTS = [{ kind: "kill" }, { kind: "crash", torn: false }] as const;

interface ApiFaultEpisode {
  readonly workload: readonly ApiFaultOperation[];
  readonly faults: readonly Fault[];
}

/**
 * Generates an API fault for half of the runs: either a gap in the programs' watches, or a stale API server together
 * with a restart of a program.
 *
 * @param kinds the allowed kinds of fault. Both API faults delay messages, so they need `clog`. The restart needs
 *   `kill` or `crash`
 */
export function apiFaultEpisode(
  ids: readonly ProcessId[],
  kinds: readonly Fault["kind"][],
  chaosMs: number,
): Arbitrary<ApiFaultEpisode> {
  const none = fc.constant({ workload: [], faults: [] });
  if (!kinds.includes("clog") || chaosMs <= 2 * FIRST_MS) return none;
  const restart = RESTARTS.find(({ kind }) => kinds.includes(kind));
  const episode = fc
    .record({
      kind: fc.constantFrom("staleApiServer", "watchGap"),
      when: fc.constantFrom(null, "terminating", "terminating", "added", "modified"),
      atMs: fc.noBias(fc.integer({ min: FIRST_MS, max: Math.floor(chaosMs / 2) })),
      percent: fc.noBias(fc.integer({ min: 30, max: 90 })),
      target: fc.constantFrom(...ids),
    })
    .map(({ kind, when, atMs, percent, target }): ApiFaultEpisode => {
      const durationMs = chaosMs - atMs;
      const laterMs = Math.floor((durationMs * percent) / 100);
      const trigger = when === null ? {} : { when };
      if (kind === "watchGap" || restart === undefined)
        return {
          workload: [{ kind: "watchGap", atMs, durationMs: when === null ? laterMs : durationMs, ...trigger }],
          faults: [],
        };
      return {
        workload: [{ kind, atMs, durationMs, ...trigger }],
        faults: [{ ...restart, atMs: atMs + laterMs, target, downMs: 100 }],
      };
    });
  return fc.boolean().chain((isOn) => (isOn ? episode : none));
}
