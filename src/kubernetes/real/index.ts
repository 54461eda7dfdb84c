/** The entry point that the runner loads for `--real`. */

import type { RealComponents, RealFields } from "../../engine/harness/edits/variant.ts";
import { BuildRefusal } from "../../programs/sandbox/go/build/index.ts";
import type { ClusterSuite } from "../suites/shared/suite-base.ts";
import { buildReal, openBinary, type RealBuild } from "./build/index.ts";
import type { RealSource } from "./build/source.ts";
import { CONTROLLERS_SOURCE } from "./controllers/source.ts";
import { realControlPlane } from "./controllers/suite.ts";
import { SCHEDULER_SOURCE } from "./scheduler/source.ts";
import { realSchedulerSuite } from "./scheduler/suite.ts";

/** A suite with real components, or the reason why they cannot be built. */
type Loaded = (ClusterSuite & Pick<RealFields, "real">) | string;

/** @param fixes the ids of the known findings whose fixes the controllers apply */
export function loadControllers(real: RealComponents, fixes: readonly string[]): Loaded {
  return load(CONTROLLERS_SOURCE, real, (build) => realControlPlane(build, { compares: real.compare === true }, fixes));
}

/** @param fixes the ids of the known findings whose fixes the scheduler applies */
export function loadScheduler(real: RealComponents, fixes: readonly string[]): Loaded {
  return load(SCHEDULER_SOURCE, real, (build) => realSchedulerSuite(build, fixes));
}

function load(source: RealSource, real: RealComponents, suiteOf: (build: RealBuild) => ClusterSuite): Loaded {
  try {
    const { checkout, binary } = real;
    const build = binary === undefined ? buildReal(source, checkout) : openBinary(source, checkout, binary);
    const { file, hash, root } = build.program;
    return { ...suiteOf(build), real: { ...real, binary: { file, hash, root, fixes: build.fixes } } };
  } catch (error) {
    if (error instanceof BuildRefusal) return error.message;
    throw error;
  }
}
