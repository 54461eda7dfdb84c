/** Quotas, limit ranges and default classes, with amounts that the objects of a run just meet or just miss. */
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf } from "../../draws.ts";
import { type ClusterEpisodeContext, episodeStart, kubectl, refOf, session } from "../../episode.ts";
import { manifest, priorityClass } from "../../workloads.ts";
import { type ClusterPart, controllerSettings } from "../feature.ts";

export type Amounts = Readonly<Record<string, string>>;

/** Generates a non-empty subset of the named amounts, each with one of its listed values. */
export function someAmounts(choices: Readonly<Record<string, readonly (string | number)[]>>): Arbitrary<Amounts> {
  return fc
    .subarray(Object.entries(choices), { minLength: 1 })
    .chain((names) =>
      fc.record(Object.fromEntries(names.map(([name, values]) => [name, fc.constantFrom(...values.map(String))]))),
    );
}

/**
 * Generates successive versions of a policy object. The first exists from the start, and users replace or delete it
 * while it is in use.
 */
export function changingPolicy(
  context: ClusterEpisodeContext,
  versions: Arbitrary<ManifestSpec>,
): Arbitrary<ClusterPart> {
  const change = fc.tuple(episodeStart(context, 0), session, fc.option(versions, { freq: 4 }));
  return fc.tuple(versions, listOf(change, 0, 2)).map(([first, changes]) => ({
    objects: [first],
    workload: changes.map(([atMs, by, next]) =>
      next === null ? kubectl.delete(atMs, by, refOf(first)) : kubectl.apply(atMs, by, [next]),
    ),
  }));
}

/** A quota whose limits change. Its usage is counted again every few seconds, where Kubernetes takes five minutes. */
export function changingQuota(
  context: ClusterEpisodeContext,
  [namespace, name]: readonly [namespace: string, name: string],
  hard: Arbitrary<Amounts>,
  scope: object = {},
): Arbitrary<ClusterPart> {
  const versions = hard.map((limits) =>
    manifest("v1", "ResourceQuota", namespace, name, { spec: { hard: limits, ...scope } }),
  );
  const system = controllerSettings({ resourcequota: { resyncUs: 10_000_000 } });
  return changingPolicy(context, versions).map((part) => ({ ...part, system }));
}

/** The scopes of a quota for pods. */
export function quotaScope(priorityClasses: readonly string[]): Arbitrary<object> {
  const ofClass = (operator: string, values?: readonly string[]) => ({
    scopeSelector: { matchExpressions: [{ scopeName: "PriorityClass", operator, ...(values && { values }) }] },
  });
  return fc.constantFrom<object[]>(
    ...["Terminating", "NotTerminating", "BestEffort", "NotBestEffort"].map((scope) => ({ scopes: [scope] })),
    { scopes: ["NotTerminating", "NotBestEffort"] },
    { scopes: ["CrossNamespacePodAffinity"] },
    ofClass("In", priorityClasses),
    ofClass("NotIn", priorityClasses),
    ofClass("Exists"),
    ofClass("DoesNotExist"),
  );
}

export const DEFAULT_PRIORITY_CLASS = "standard-priority";

export const defaultPriorityClass: Arbitrary<ManifestSpec> = fc
  .constantFrom(false, true, true)
  .map((globalDefault) => priorityClass(DEFAULT_PRIORITY_CLASS, { value: 5, globalDefault }));
