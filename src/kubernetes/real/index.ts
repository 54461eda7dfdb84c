/** The entry point that the runner loads for `--real`. */
import { BuildRefusal } from "../../programs/sandbox/go/build/index.ts";
import type { ClusterSuite } from "../suites/shared/suite-base.ts";
import { buildReal } from "./build/index.ts";
import { CONTROLLERS_SOURCE } from "./controllers/source.ts";
import { realControlPlane } from "./controllers/suite.ts";
import { SCHEDULER_SOURCE } from "./scheduler/source.ts";
import { realSchedulerSuite } from "./scheduler/suite.ts";

/**
 * Returns a suite with real components, or the reason why they cannot be built.
 *
 * @param fixes the ids of the known findings whose fixes they apply
 */
export function realSuite(
  {
    suite,
    kubernetes,
    compare = false,
  }: { readonly suite: string; readonly kubernetes?: string; readonly compare?: boolean },
  fixes: readonly string[],
): ClusterSuite | string {
  try {
    return suite === "scheduler"
      ? realSchedulerSuite(buildReal(SCHEDULER_SOURCE, kubernetes), fixes)
      : realControlPlane(buildReal(CONTROLLERS_SOURCE, kubernetes), { compares: compare }, fixes);
  } catch (error) {
    if (error instanceof BuildRefusal) return error.message;
    throw error;
  }
}
