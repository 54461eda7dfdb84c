import type { Micros } from "../../models/kernel/index.ts";
import type { Member } from "./raft-property.ts";

/**
 * Returns how long a new proposal or entry may be in progress before liveness properties count it as overdue: two
 * election timeouts of the leader. This allowance is needed because the harness keeps sending probe proposals after the
 * faults have ended, so there is always a new one in progress.
 */
export function graceUs(leader: Member): Micros {
  return 2 * leader.config.electionTimeoutMaxUs;
}

/** Before the first probe, nothing new arrives, and so all work that is in progress counts as unfinished. */
export function noGraceUs(): Micros {
  return 0;
}
