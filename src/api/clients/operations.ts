import type * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import { inTimeOrder } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/fast-check.ts";
import type { Operation, Scenario } from "../../engine/harness/scenario.ts";
import type { Profile, RunClients } from "../../engine/harness/suite.ts";
import type { World } from "../../engine/simulator/world.ts";
import type { ClientRequest } from "./requests.ts";

/** An operation of a simulation's clients. Faults are aimed at the process in `to`, if it has one. */
export type ClientOperation = Operation & { readonly to?: ProcessId };

/** What the clients of a simulation do. */
export interface Workload<T extends MachineTypes, Op extends ClientOperation = ClientOperation> {
  /** The schema of one operation. */
  readonly schema: Schema.Codec<unknown, unknown>;
  /** The most operations that a run of each profile has. */
  readonly sizes: Readonly<Record<"smoke" | "quick" | "ci" | "long", number>>;
  /**
   * The operations of a run, in the order of time, from 0 to `profile.chaosMsMax`. A run with a long fault postpones
   * the later ones by changing their `atMs`.
   */
  arbitrary(profile: Profile): Arbitrary<readonly Op[]>;
  /** The operations of the run without faults, from which the system's timers are learnt. */
  faultFree(chaosMs: number): readonly Op[];
  /** Called at the start of each run, before any operation. */
  clients?(world: World<T>, scenario: Scenario): RunClients<T>;
  /** See `Suite.hasAsyncClients`. */
  readonly isAsync?: boolean;
  /** @param index its place in the workload */
  perform(world: World<T>, operation: Op, index: number): void;
  /** Scenarios with a simpler workload. The shrinker itself removes operations and rounds their times. */
  simplify?<S extends Scenario<unknown, Op>>(scenario: S): Iterable<S>;
  /** Simpler versions of an operation, the largest changes first. */
  simplifyOperation?(operation: Op): Iterable<Op>;
}

/** Requests to these processes, numbered in the order of time. */
export function requestsTo(
  asked: readonly ProcessId[],
  { chaosMsMax, operationsMax }: Profile,
): Arbitrary<readonly ClientRequest[]> {
  if (asked.length === 0) return fc.constant([]);
  const atMs = fc.integer({ min: 0, max: chaosMsMax });
  const request = fc.record({ kind: fc.constant("request" as const), atMs, to: fc.constantFrom(...asked) });
  return fc
    .array(request, { maxLength: operationsMax, size: "max" })
    .map((requests) => inTimeOrder(requests, chaosMsMax).map((one, n) => ({ ...one, n })));
}
