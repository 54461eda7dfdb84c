import { type ProgramTypes, realmOfState } from "../sandbox/node/machine.ts";

/** Whether a program has ended without SIGTERM, or with an uncaught error while it was shutting down. */
export function hasEndedByItself(state: ProgramTypes["state"]): boolean {
  if (state.exitCode === null) return false;
  const { told, hasCrashed } = realmOfState(state).status;
  return told !== "sigterm" || hasCrashed;
}
