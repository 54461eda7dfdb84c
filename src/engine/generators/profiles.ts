import type { Profile } from "../harness/suite/suite.ts";

type ProfileName = "start" | "smoke" | "quick" | "ci" | "long";
type Limits = Pick<Profile, "chaosMsMax" | "operationsMax" | "faultsMax" | "episodesMax">;

/** The profiles of a built-in suite. `start`, `smoke` and `quick` all generate small scenarios. */
export function standardProfiles(
  runs: Readonly<Record<ProfileName, number>>,
  { small, ci, long }: Readonly<Record<"small" | "ci" | "long", Limits>>,
): Readonly<Record<ProfileName, Profile>> {
  return {
    start: { name: "start", runs: runs.start, ...small, regressionsOnly: true },
    smoke: { name: "smoke", runs: runs.smoke, ...small },
    quick: { name: "quick", runs: runs.quick, ...small },
    ci: { name: "ci", runs: runs.ci, ...ci },
    long: { name: "long", runs: runs.long, ...long },
  };
}
