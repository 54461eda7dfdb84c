/** Describes which code a suite runs, as plain data for threads, queue workers, a base revision and stored files. */

import type { Scenario } from "../suite/scenario.ts";
import type { AnySuite } from "../suite/suite.ts";
import type { Patch } from "./bugs.ts";

/** A version of the suites. `loadVariant` loads it. */
export interface Variant {
  /** The user's modules that define suites. */
  readonly modules: readonly string[];
  /** The built-in suites that run real components in place of models. */
  readonly real?: readonly RealComponents[] | undefined;
  /** Text edits: a seeded bug, a mutant, or the fixes of known findings. */
  readonly patches?: readonly Patch[] | undefined;
}

/** The real components of one suite. */
export interface RealComponents {
  readonly suite: string;
  /** The folder of their source. Defaults to the pinned release. */
  readonly checkout?: string | undefined;
  /** Another release than the pinned one, such as `v3.5.4`. */
  readonly release?: string | undefined;
  /** Whether each of their steps is compared with that of their model. */
  readonly compare?: boolean | undefined;
  /** If set, this binary runs, and the source is not read. */
  readonly binary?: RealBinary | undefined;
}

export interface RealBinary {
  readonly file: string;
  /** The SHA-256 of the file. */
  readonly hash: string;
  /** The folder of its source, on the machine that has built it. */
  readonly root: string;
  /** The ids of the known findings whose fixes it contains. */
  readonly fixes: readonly string[];
}

/** The fields that a suite with real components has beside those of every suite. */
export interface RealFields {
  readonly real: RealComponents & { readonly binary: RealBinary };
  /** The ids of the models' properties that the suite leaves out. */
  readonly unfitProperties: readonly string[];
  /** Whether a known finding can occur in a scenario. If it cannot, no run is made with its fix. Default: true. */
  canShowFinding?(id: string, scenario: Scenario): boolean;
}

/** Returns the real components of a loaded suite, or undefined if it has none. */
export function realOf(suite: Partial<AnySuite> | null | undefined): RealFields["real"] | undefined {
  return (suite as Partial<RealFields> | null | undefined)?.real;
}

/** Returns the properties that a suite with real components leaves out, or undefined for any other suite. */
export function unfitPropertiesOf(suite: AnySuite): readonly string[] | undefined {
  return (suite as Partial<RealFields>).unfitProperties;
}

/** Whether a known finding can occur in a scenario, as far as its suite can tell without a run. */
export function canShowFinding(suite: AnySuite, id: string, scenario: Scenario): boolean {
  return (suite as Partial<RealFields>).canShowFinding?.(id, scenario) ?? true;
}

/** Returns the name of the option that chooses the source of a suite's real components. */
export function sourceOptionOf(suite: string): "etcd" | "kubernetes" {
  return suite === "store" ? "etcd" : "kubernetes";
}

const REAL_PREFIX = "seatrial:real?";

/**
 * Returns a variant as other versions of seatrial read it: in the fields `modules` and `module` of stored files, and in
 * the messages to a base revision. A version that has no real components fails to load this list, whereas it would
 * ignore a new field and run the models.
 */
export function encodeVariant(modules: readonly string[], real: RealComponents | undefined): readonly string[] {
  if (real === undefined) return modules;
  const query = new URLSearchParams({
    suite: real.suite,
    ...(real.checkout !== undefined && { [sourceOptionOf(real.suite)]: real.checkout }),
    ...(real.release !== undefined && { release: real.release }),
    ...(real.compare === true && { compare: "true" }),
  });
  return [...modules, REAL_PREFIX + query];
}

/** Reverses {@link encodeVariant}. Ignores entries that are not strings, because a file may not be validated yet. */
export function decodeVariant(entries: readonly unknown[]): Variant & { readonly real: readonly RealComponents[] } {
  const names = entries.filter((entry) => typeof entry === "string");
  const real = names
    .filter((name) => name.startsWith(REAL_PREFIX))
    .map((name) => new URLSearchParams(name.slice(REAL_PREFIX.length)))
    .map((query) => ({
      suite: query.get("suite") ?? "",
      checkout: query.get("kubernetes") ?? query.get("etcd") ?? undefined,
      ...(query.has("release") && { release: query.get("release")! }),
      compare: query.get("compare") === "true",
    }));
  return { modules: names.filter((name) => !name.startsWith(REAL_PREFIX)), real };
}
