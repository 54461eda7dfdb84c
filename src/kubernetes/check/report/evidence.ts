/** Decides which risks are unconfirmed, and says how to confirm them. Reports rank only the others. */

import { displayName } from "../../cluster/driver/names.ts";
import { SHORT_DEADLINE } from "../deadlines.ts";
import type { Finding } from "../result.ts";
import { NOT_SIMULATED } from "./findings.ts";
import { fieldOf, type Loss, ruleOf, secondsOf } from "./losses.ts";

/** The rules that report only harm which the simulated cluster has shown. */
const MEASURED: readonly string[] = [
  "no-pods-behind",
  SHORT_DEADLINE,
  "may-share-a-node",
  "may-share-a-zone",
  "webhook-guards-itself",
  "webhook-guards-kube-system",
  "webhook-guards-all-pods",
];

/** Returns why a finding is unconfirmed, if it is. */
export function doubtAboutFinding({ id, kind, isUnused, isGuessed }: Finding): string | undefined {
  if (isUnused) return "assumes a client outside the manifests; check whether there is one";
  if (MEASURED.includes(id)) return undefined;
  // A budget has its status from the simulated cluster. An operator's resource is judged by its spec alone.
  if (id === "no-drain" && kind === "PodDisruptionBudget") return undefined;
  if (id === NOT_SIMULATED) return "nothing is known about its downtime";
  return `${isGuessed ? "a guess about the program" : "read from the manifests"}, not measured; check whether it happens in a test cluster`;
}

/** The facts about a program that decide whether it needs a field at all. No manifest has them. */
const TIMINGS = [
  { field: "preStop", key: "shutdown", what: "how long the program answers after SIGTERM" },
  { field: "readinessProbe", key: "start", what: "how long the program takes to start" },
] as const;

/** Returns the assumed timing without which a loss would not occur. Undefined if there is none, or the user states it. */
export function assumptionOf(loss: Loss): (typeof TIMINGS)[number] | undefined {
  if (!["downtime", "dropped-requests"].includes(ruleOf(loss)) || !Number.isFinite(secondsOf(loss))) return undefined;
  return TIMINGS.find(({ field, key }) => fieldOf(loss)?.endsWith(field) && !loss.workload?.stated?.[key]);
}

/** Returns why a loss is unconfirmed, if it is. */
export function doubtAboutLoss(loss: Loss): string | undefined {
  const timing = assumptionOf(loss);
  if (timing === undefined) return undefined;
  return `assumes ${timing.what}; state that in seatrial.expect: ${displayName(loss.culprit)}: { ${timing.key}: DURATION }`;
}
