/** The entry point that the runner loads for `run store --real`. */

import type { RealComponents, RealFields } from "../engine/harness/edits/variant.ts";
import type { AnySuite } from "../engine/harness/suite/suite.ts";
import { BuildRefusal } from "../programs/sandbox/go/build/index.ts";
import { fixSwitches, missingFixRemarks } from "../programs/sandbox/go/fixes.ts";
import { openSentBinary } from "../programs/sandbox/go/modules.ts";
import { programMachine } from "../programs/sandbox/machine.ts";
import type { StoreScenario } from "../raft-suites/store/scenario.ts";
import { buildEtcd, originOf } from "./build.ts";
import { FIXED_FINDINGS, FIXES_VARIABLE } from "./fixes.ts";
import { meetsPreconditions } from "./known-bugs.ts";
import { realStoreSuite } from "./suite.ts";

/**
 * Returns the store suite with real members, or the reason why they cannot be built.
 *
 * @param applied the ids of the known findings whose fixes the members apply
 */
export function loadStore(real: RealComponents, applied: readonly string[] = []): (AnySuite & RealFields) | string {
  try {
    const { binary } = real;
    const { program, fixes } = binary === undefined ? buildEtcd(real) : { ...binary, program: openSentBinary(binary) };
    const { file, hash, root } = program;
    const env = { [FIXES_VARIABLE]: fixSwitches(fixes, applied) };
    const suite = realStoreSuite({ file, hash, root, env, machine: programMachine }, originOf(real));
    const missing = FIXED_FINDINGS.filter((id) => !fixes.includes(id));
    return {
      ...suite,
      real: { ...real, binary: { file, hash, root, fixes } },
      remarks: (scenario: StoreScenario) => [
        ...suite.remarks!(scenario),
        ...missingFixRemarks(originOf(real), missing),
      ],
      canShowFinding: (id, scenario) => !missing.includes(id) && meetsPreconditions(id, scenario as StoreScenario),
    };
  } catch (error) {
    if (error instanceof BuildRefusal) return error.message;
    throw error;
  }
}
