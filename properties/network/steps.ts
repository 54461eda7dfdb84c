import type { ClusterTypes } from "../../models/cluster/types.ts";
import { stepAuditor } from "../../src/engine/checkers/step-audit.ts";

/** A monitor that judges how proxies and DNS servers react to the messages of these kinds. */
export const auditSteps = stepAuditor<ClusterTypes>(["netDeliver", "netReply", "dnsAnswer"]);
