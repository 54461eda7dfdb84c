import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { ControllerSettings } from "../../../../models/controllers/types.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { timeOf } from "../../../../models/machinery/time.ts";
import type { ComponentName } from "../../../../properties/cluster/components.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ValidationError } from "../../../engine/harness/suite/schema.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { System } from "../../../engine/simulator/system.ts";
import type { NetworkSystem } from "../../cluster/scenario/network.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { stubUid } from "../../cluster/system/stub-api.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { overlay } from "../shared/overlay.ts";

/** The scheduler, a controller, the kubelet or kube-proxy, as runs of that component alone test it. */
export interface Component {
  /** The name by which properties declare that they judge these runs. Defaults to the name of the runs. */
  readonly judgedAs?: ComponentName;
  /** The kind of object on which the component decides. A run without one would check nothing. */
  readonly subject: Subject;
  /** How often a campaign runs the component, as a whole number. Default: 2. Rich decisions need more runs. */
  readonly weight?: number;
  /**
   * The least length of a run. Properties look for a missing action whenever the controller manager renews its lease,
   * which it does every 2 s, and some wait for up to four renewals.
   */
  readonly durationMs: number;
  /** The settings that a controller needs in order to decide within that time. A scenario may override them. */
  readonly settings?: ControllerSettings[string];
  readonly inputs: Arbitrary<Inputs>;
  /**
   * For a component other than a controller: returns its system, given a function that returns the whole cluster of a
   * scenario.
   */
  system?(
    this: void,
    scenario: ClusterScenario,
    whole: (scenario: ClusterScenario) => System<ClusterTypes>,
  ): System<ClusterTypes>;
  /** Takes the place of this component in a scenario without operations and faults. */
  readonly undisturbed?: Omit<Component, "inputs">;
  /** Whether its scenarios may have faults. */
  readonly takesFaults?: true;
  /** Returns the first part of a scenario that its own system cannot have, or null. */
  scenarioError?(this: void, scenario: ClusterScenario): ValidationError | null;
}

/** The generated parts of a component's scenario. */
export interface Inputs {
  /** The objects that the component finds, with their statuses. */
  readonly objects: readonly ManifestSpec[];
  readonly workload?: readonly ClusterOperation[];
  readonly faults?: readonly Fault[];
  /** The length of the run, if it must exceed the component's least one. */
  readonly durationMs?: number;
  /** Further fields of the scenario's `system`. */
  readonly system?: object;
  /** Further fields of the scenario's `system.config`. */
  readonly config?: object;
  /** Further settings of a controller, such as its feature gates. */
  readonly settings?: object;
  /** The requests of the proxy's clients. */
  readonly traffic?: NetworkSystem["traffic"];
}

interface Subject {
  /** A noun with its article, for messages. */
  readonly name: string;
  is(this: void, object: KubeObject): boolean;
}

export function ofKind(kind: string): Subject {
  return { name: `a ${kind}`, is: (object) => object.kind === kind };
}

/** Returns the timestamp of some seconds before the start of a run. */
export function ago(seconds: number): string {
  return timeOf(-seconds * 1_000_000);
}

/** Generates `part` in the given share of all cases, and otherwise a part without fields. */
export function withProbability(share: number, part: Arbitrary<object>): Arbitrary<object> {
  const weight = Math.round(share * 100);
  return mixture([100 - weight, fc.constant({})], [weight, part]);
}

/** Generates one of several values, each of which may have other fields. */
export function oneOf(...values: readonly object[]): Arbitrary<object> {
  return fc.constantFrom(...values);
}

/**
 * Generates one or two items with different keys. Use it for every list that a component searches or sorts, because a
 * single item cannot tell `some` from `every`, or the first from the last.
 */
export function few<T>(item: Arbitrary<T>, keyOf: (item: T) => unknown = JSON.stringify): Arbitrary<T[]> {
  return listOf(item, 1, 2).map((items) => [...new Map(items.map((one) => [keyOf(one), one])).values()]);
}

/** Generates one or two parts, merged into one. */
export function fewParts(part: Arbitrary<object>): Arbitrary<object> {
  return few(part).map((parts) => parts.reduce(overlay));
}

/** Returns the metadata that makes an object the dependent of another one in the same run. */
export function controlledBy(kind: string, name: string, apiVersion = "apps/v1") {
  return { ownerReferences: [{ apiVersion, kind, name, uid: stubUid(kind, name), controller: true }] };
}
