import { admission } from "./admission.ts";
import { permissions } from "./permissions.ts";
import type { Steps } from "./steps.ts";

/** All requests, for a server that has just started and has no controllers. */
export function* allSteps(): Steps {
  yield* permissions();
  yield* admission();
}
