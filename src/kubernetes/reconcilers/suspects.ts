/**
 * Names the known findings of Kubernetes that may have caused a violation of the user's property. The runner repeats the
 * run with their fixes, and leaves it undecided if it then holds.
 */
import type { Pod } from "../../../models/machinery/kinds/index.ts";
import type { Evidence } from "../../engine/checkers/property.ts";
import { SUSPECTED_FINDINGS } from "../../engine/harness/edits/known-findings.ts";
import { objectsOf, type Store, tableOf } from "../suites/small-worlds/api.ts";

const hasHad = (resource: string) => (store: Store) => tableOf(store, resource).creations > 0;

const hasPodWith = (field: keyof Pod["spec"]) => (store: Store) =>
  objectsOf<Pod>(store, "pods").some(({ spec }) => spec[field] !== undefined);

/**
 * The findings that need no fault, no stale cache and no memory of a controller, and no edit during its reaction.
 * `findings.ts` has those that only stop a controller.
 */
export const SUSPECTS = [
  {
    isPossible: hasHad("statefulsets"),
    findings: [
      "deleted-statefulset-retries-an-adoption",
      "kubernetes-73492",
      "kubernetes-136831",
      "kubernetes-141057",
      "kubernetes-141094",
      "statefulset-counts-below-zero",
      "statefulset-deletes-its-current-revision",
      "statefulset-recreates-an-outdated-pod",
    ],
  },
  { isPossible: hasHad("daemonsets"), findings: ["daemonset-relabels-outdated-pods"] },
  { isPossible: hasPodWith("topologySpreadConstraints"), findings: ["kubernetes-141340"] },
  { isPossible: hasPodWith("resources"), findings: ["score-ignores-pod-level-requests"] },
];

/** Adds the suspected findings to the evidence of a violation. An exception is always the reconciler's own bug. */
export function withSuspects(evidence: Evidence | undefined, store: Store | undefined): Evidence | undefined {
  if (store === undefined || evidence?.["isException"]) return evidence;
  const suspects = SUSPECTS.flatMap(({ isPossible, findings }) => (isPossible(store) ? findings : []));
  return suspects.length > 0 ? { ...evidence, [SUSPECTED_FINDINGS]: suspects } : evidence;
}
