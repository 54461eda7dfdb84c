/** Finds the findings that a `harmless` statement may be meant for, whichever files and incidents a check has. */

import type { KubeObject, Node } from "../../../models/machinery/kinds/index.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { hasBackends } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf } from "../cluster/driver/names.ts";
import type { ManifestFile } from "../cluster/manifests/index.ts";
import type { Statement } from "./application/index.ts";
import { assess } from "./assessment.ts";
import { type ModelledState, subjectsToMeasure } from "./experiment.ts";
import { INCIDENTS } from "./incidents.ts";
import { type AssessedCheck, applyManifests, assertFewEnoughPods } from "./index.ts";
import { checkInputOf } from "./input/load.ts";
import { type CheckManifests, objectsIn } from "./input/types.ts";
import { possiblePlacementFindings } from "./placement.ts";
import { findingsOf } from "./report/findings.ts";
import type { Finding } from "./result.ts";
import { unmeasuredFindings } from "./unmeasured-findings.ts";

type Found = Pick<Finding, "kind" | "namespace" | "name" | "id">;

/**
 * Returns a function that says whether an object, or any object for `*`, has a finding of a rule. If this check has none,
 * the function also tries the other checks that may read the statement: that of the whole folder, and that of each file.
 *
 * @param filesInFolders reads the manifest files that share `seatrial.expect` with this check
 */
export function findingLookup(
  { manifests, calm, nodes, findings, baseline }: AssessedCheck,
  namespace: string | undefined,
  filesInFolders: () => readonly ManifestFile[],
): (subject: string, rule: string) => boolean {
  const { statements = [] } = manifests;
  const ofFiles = (files: readonly ManifestFile[], stated: readonly Statement[]) => {
    const input = checkInputOf(files, namespace);
    return findingsWith(input.manifests, stated, input.nodes.length > 0 ? input.nodes : nodes);
  };
  const cache = new Map<string, readonly Found[]>();

  let shared: readonly ManifestFile[] | undefined;

  function* findingsToTry(subject: string): Generator<readonly Found[]> {
    yield findings;
    yield cache.getOrInsertComputed("this check", () => findingsInAnyIncident(manifests, calm));
    // A report prints its lines together, and one of its facts may remove the finding that another line dismisses.
    if (statements.some(({ key }) => key !== "harmless"))
      yield cache.getOrInsertComputed("no facts", () => findingsWith(manifests, [], nodes));
    shared ??= filesInFolders();
    const files = shared;
    if (files.length < 2) return;
    yield cache.getOrInsertComputed("all files", () => ofFiles(files, statements));
    const name = subject === "*" ? "" : subject.split(/[ /]/).at(-1)!;
    for (const file of files)
      if (file.text.includes(name)) yield cache.getOrInsertComputed(`file ${file.path}`, () => ofFiles([file], []));
  }

  return (subject, rule) => {
    if (rule === "refused-change" && baseline === null) return true;
    const isMeant = (one: Found) => one.id === rule && (subject === "*" || displayName(one) === subject);
    return findingsToTry(subject).some((found) => found.some(isMeant));
  };
}

/** Manifests that `check` refuses have no findings. */
function findingsWith(
  given: CheckManifests,
  statements: readonly Statement[],
  nodes: readonly Node[],
): readonly Found[] {
  const manifests = { ...given, statements };
  try {
    assertFewEnoughPods(objectsIn(manifests));
    return findingsInAnyIncident(manifests, applyManifests(manifests, nodes));
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

/** Includes the findings that only some incidents give, and those that only leave a limit undecided. */
function findingsInAnyIncident(manifests: CheckManifests, steady: ModelledState): readonly Found[] {
  const { application } = steady;
  const objects = objectsIn(manifests);
  const assessed = assess(steady, manifests, [], [], () => false);
  const facts = { loaded: steady.loaded, findings: [...steady.findings, ...assessed.findings] };
  const unmeasured = unmeasuredFindings({ objects, application, facts });
  const incidents = INCIDENTS.map(({ name }) => name);
  const mayHaveLimit = (one: KubeObject) =>
    one.kind === "Service" || hasBackends(one) || application.programs.has(displayNameOf(one));
  return [
    ...findingsOf(facts),
    ...possiblePlacementFindings(steady.trial, subjectsToMeasure(steady, manifests).workloads),
    ...objects.filter(mayHaveLimit).flatMap((one) => unmeasured(one, incidents)),
  ];
}
