/** A failure file as a known finding. It has no fix, so it explains only the violations that it describes. */
import { resolve } from "node:path";
import { failureFormat } from "../../engine/formats/scenario.ts";
import { describeCover, type RecordedBug } from "../../engine/harness/edits/recorded-bugs.ts";
import { type Failure, FailureSchema } from "../../engine/harness/results/failure.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { propertyNameIn } from "../../engine/narration/property-names.ts";
import { isSourceFile, readSource } from "../../os/own-files.ts";
import type { SourceDocument } from "../files/document.ts";
import { libraryRoots } from "../files/project.ts";
import { scenarioDigest } from "../scenarios/compact.ts";
import { entryName } from "../scenarios/corpus.ts";
import type { KnownFinding, PatchedFinding } from "./known-findings.ts";

export type Recorded =
  /** The file of `replay --known`. `isMissing`: the code no longer has its function. */
  | { readonly kind: "bug"; readonly bug: RecordedBug; readonly isMissing: boolean }
  /** Any other failure file explains only its own scenarios, which are given by their digests. */
  | { readonly kind: "runs"; readonly runs: readonly { readonly digest: string; readonly explanation: string }[] };

/** @param isNamed whether the user named the file explicitly, and so expects it to apply to this run */
export function recordedFailureIn(
  document: SourceDocument,
  suites: readonly AnySuite[],
  isNamed: boolean,
): readonly KnownFinding[] {
  const suite = suites.find(({ name }) => name === document.at(["suite"]));
  const failure = document.migrated(failureFormat(suite?.scenarioKind)).decode(FailureSchema) as Failure;
  const { known, original } = failure;
  if (failure.bug !== null)
    document.reject([{ path: ["bug"], message: "expected null, because a seeded bug is no known finding" }]);
  if (suite === undefined) {
    const message = `expected one of ${suites.map(({ name }) => name).join(", ")}, not ${failure.suite}`;
    return isNamed ? document.reject([{ path: ["suite"], message }]) : [];
  }
  const { file } = document;
  const id = entryName({ file });
  const property = known?.property ?? failure.property;
  const scope = { id, suites: [suite.name], properties: [property] } as const;
  const finding = { ...scope, affects: `found with seatrial ${failure.seatrial}`, edits: [] };
  if (known !== undefined) {
    const title = describeCover(known, propertyNameIn(suite, property));
    const described = { ...finding, title, reference: known.reason };
    return [{ ...findingOfRecord(id, suite.name, known), finding: described, file }];
  }
  const runs = [failure, ...(original === null ? [] : [original])].map(({ scenario, explanation }) => ({
    digest: scenarioDigest(suite, scenario),
    explanation,
  }));
  const described = { ...finding, title: `A recorded violation of ${property}`, reference: file };
  return [{ ...scope, patch: emptyPatch(id), recorded: { kind: "runs", runs }, finding: described, file }];
}

export function findingOfRecord(id: string, suite: string, bug: RecordedBug): PatchedFinding {
  const recorded = { kind: "bug", bug, isMissing: lacksFunction(bug) } as const;
  return { id, suites: [suite], properties: [bug.property], patch: emptyPatch(id), recorded };
}

function emptyPatch(id: string): PatchedFinding["patch"] {
  return { name: `finding ${id}`, edits: [], finding: id };
}

function lacksFunction({ function: recorded }: RecordedBug): boolean {
  if (recorded === null) return false;
  const file = libraryRoots()
    .map((root) => resolve(root, recorded.file))
    .find(isSourceFile);
  const words: readonly string[] = file === undefined ? [] : readSource(file).split(/[^\p{ID_Continue}$#]+/u);
  return file === undefined || (recorded.name !== "" && !words.includes(recorded.name));
}
