import { DEFINITION_PROBES } from "./definitions.ts";
import type { Probe } from "./probe.ts";
import { storyProbes } from "./stories.ts";
import { VALUE_PROBES } from "./values.ts";

/** All requests in their order. `clientConfig` says where the conversion webhook is. */
export function allProbes(clientConfig: object): readonly Probe[] {
  return [...DEFINITION_PROBES, ...VALUE_PROBES, ...storyProbes(clientConfig)];
}
