/** Builds the real components for the Go sandbox. */
import "../../../programs/sandbox/for-runner.ts";
import { basename } from "node:path";
import type { RealBinary } from "../../../engine/harness/edits/variant.ts";
import type { GoProgram } from "../../../programs/sandbox/go/build/index.ts";
import { packageClauseIn } from "../../../programs/sandbox/go/build/source.ts";
import { buildWithFixes, type Recipe } from "../../../programs/sandbox/go/fixes.ts";
import { openSentBinary } from "../../../programs/sandbox/go/modules.ts";
import type { RealSource } from "./source.ts";
import { goSourcesIn, kubernetesSource, mainPackageFor, PINNED_RELEASE } from "./workspace.ts";

/** A program with real components, ready to run. */
export interface RealBuild {
  readonly program: GoProgram;
  /** The source from which it was built, as reports name it. */
  readonly origin: string;
  /** The known findings whose fixes a run can switch on, and those whose fixes do not fit this source. */
  readonly fixes: readonly string[];
  readonly missingFixes: readonly string[];
}

/**
 * Builds a program, unless it is cached.
 *
 * @param checkout the folder of Kubernetes' source. Defaults to the pinned release
 * @throws BuildRefusal
 */
export function buildReal(source: RealSource, checkout: string | undefined): RealBuild {
  const origin = originOf(checkout);
  const { program, fixes } = buildWithFixes(`${source.folder}:${origin}`, () => recipeFor(source, checkout));
  return buildOf(source, origin, program, fixes);
}

/**
 * Opens a program that another machine has built. This needs neither Go nor the checkout.
 *
 * @throws BuildRefusal if the file is not that program
 */
export function openBinary(source: RealSource, checkout: string | undefined, binary: RealBinary): RealBuild {
  return buildOf(source, originOf(checkout), openSentBinary(binary), binary.fixes);
}

function originOf(checkout: string | undefined): string {
  return checkout === undefined ? `Kubernetes ${PINNED_RELEASE}` : `the checkout ${checkout}`;
}

function buildOf(source: RealSource, origin: string, program: GoProgram, fixes: readonly string[]): RealBuild {
  return { program, origin, fixes, missingFixes: Object.keys(source.fixes).filter((id) => !fixes.includes(id)) };
}

function recipeFor(source: RealSource, checkout: string | undefined): Recipe {
  const root = kubernetesSource(checkout);
  const packages = [source.root, ...source.packages.map((path) => `${source.root}/${path}`)];
  const folderOf = (text: string) => packages.find((path) => basename(path) === packageClauseIn(text).name);
  const byPath = (files: readonly (readonly [string, string])[]) =>
    Object.fromEntries(files.map(([file, text]) => [`${folderOf(text)}/seatrial-${file}`, text]));
  const ofFixes = [...goSourcesIn(`${source.folder}/fixes`)];
  // The name of a fix's file begins with the id of its finding.
  const fixes = Object.entries(source.fixes).map(([id, edits]) => [
    id,
    { edits, added: byPath(ofFixes.filter(([file]) => file.startsWith(`${id}.`))) },
  ]);
  const added = byPath([...goSourcesIn(`${source.folder}/added`)]);
  return {
    main: mainPackageFor(root, source.folder),
    tested: { name: `${source.name} of ${originOf(checkout)}`, root, packages, added, edits: [] },
    fixes: Object.fromEntries(fixes),
    isPinned: checkout === undefined,
  };
}
