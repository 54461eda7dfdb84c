import type { Micros } from "../../models/kernel/index.ts";
import type { Member } from "./raft-property.ts";

/**
 * Returns how long a new proposal or entry may be in progress before it counts as pending: two election timeouts of the
 * leader. Probe proposals keep the cluster busy while it converges, so there is always a new one in progress.
 */
export function graceUs(leader: Member): Micros {
  return 2 * leader.config.electionTimeoutMaxUs;
}
