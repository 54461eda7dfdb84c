// The binary hashes, remarks and assertions that the builds of Go programs add to a suite.
import type { Property } from "../engine/checkers/property.ts";
import { type Remark, remark } from "../engine/checkers/remarks.ts";
import type { Suite } from "../engine/harness/suite/suite.ts";
import { assertionProperties } from "./antithesis.ts";
import type { ProgramTypes } from "./sandbox/node/machine.ts";
import { isGo, type PreparedProgram } from "./sandbox/programs.ts";

/** A package that can safely be built without cgo: its cgo file only loads a library of Antithesis' own platform. */
const ANTITHESIS_LOADER = "github.com/antithesishq/antithesis-sdk-go/internal";

export function binariesOf(programs: readonly PreparedProgram[]): Pick<Suite, "binaries"> {
  const binaries: Record<string, string> = {};
  for (const { info, hash } of programs.filter(isGo)) {
    let name = info.package;
    // The same package may be built with different options, so number the duplicates.
    for (let n = 2; (binaries[name] ?? hash) !== hash; n++) name = `${info.package} (${n})`;
    binaries[name] = hash;
  }
  return Object.keys(binaries).length === 0 ? {} : { binaries };
}

/**
 * Returns a remark that names the Go packages built without their cgo files. Such a package compiles, but may behave
 * differently.
 */
export function remarksOnBuilds(programs: readonly PreparedProgram[]): readonly Remark[] {
  const all = new Set(programs.filter(isGo).flatMap(({ info }) => info.withoutCgo));
  const packages = [...all].filter((name) => name !== ANTITHESIS_LOADER);
  return packages.length === 0 ? [] : [remark("build/without-cgo", packages)];
}

/** Returns the properties for the Antithesis SDK assertions in the tested program. */
export function assertionsIn(program: PreparedProgram): readonly Property<ProgramTypes>[] {
  return isGo(program) ? assertionProperties(program.info.assertions) : [];
}
