import { type ProgramTypes, realmOfState } from "../../sandbox/node/machine.ts";

/** Whether a program has ended although nobody asked it to, or with an uncaught error while it was shutting down. */
export function hasEndedByItself(state: ProgramTypes["state"]): boolean {
  if (state.exitCode === null) return false;
  const { told, hasCrashed } = realmOfState(state).status;
  return told === null || (told === "sigterm" && hasCrashed);
}
