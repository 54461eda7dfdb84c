import type { CampaignResult } from "../engine/harness/results/result.ts";
import { isConditionError } from "../engine/harness/run/condition-error.ts";

/** The exit status, with the same meaning for every command. */
export const EXIT = {
  /** Everything was done, and all properties hold. */
  holds: 0,
  /** A property is violated. */
  violated: 1,
  /** The command line or an input file has a mistake. */
  usage: 2,
  /** No property is violated, but some run could not be decided. */
  undecided: 3,
  /** An internal error: a bug in seatrial or in a model. */
  fault: 4,
  /** Only of `bisect`: Git should skip this commit. */
  skipCommit: 125,
  /** Only of `bisect`: a mistake or an internal error. Git would take the usual statuses for a bad commit. */
  stopBisecting: 128,
  /** Stopped by an interrupt. */
  interrupted: 130,
} as const;

export type ExitStatus = (typeof EXIT)[keyof typeof EXIT];

export function exitStatusOf({ verdict, interrupted, faults }: CampaignResult): ExitStatus {
  if (interrupted) return EXIT.interrupted;
  if (verdict === "violated") return EXIT.violated;
  if (faults.length > 0) return faults.every(isConditionError) ? EXIT.usage : EXIT.fault;
  return verdict === "holds" ? EXIT.holds : EXIT.undecided;
}
