import type { Micros } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { formatSeconds } from "../../engine/reporters/format.ts";
import type { ClientRequest, ClientResponse } from "./clients.ts";
import type { ServedTypes } from "./system.ts";

const REFUSALS_MAX = 3;
const INVALID = [400, 422];

export const sameAsRecorded: Property<ServedTypes> = {
  id: "served/same-as-recorded",
  kind: "always",
  source: "A recording has everything that came to the cluster from outside, so the cluster does the same again",
  monitor({ processes, now, violate, undecided }) {
    const isOfRelease = processes.some(({ config }) => config.kind === "clients" && config.isOfRelease === true);
    /**
     * The time of the last checkpoint that matched the recording, and the first requests that the API server has
     * rejected since then.
     */
    let same: { readonly atUs: Micros; readonly refusals: string[] } = { atUs: 0, refusals: [] };
    return {
      onRequest(_process, _id, body) {
        const { kind, recorded, reached } = body as Extract<ClientRequest, { readonly kind: "checkpoint" }>;
        if (kind !== "checkpoint") return;
        if (recorded === reached) same = { atUs: now(), refusals: [] };
        else if (isOfRelease) undecided(whyReleaseDiffers(same.atUs, now(), same.refusals));
        else
          violate(
            `until here, the run has the hash ${reached}, and the recorded one had ${recorded}: was it another version?`,
          );
      },
      onReply(_process, _id, reply) {
        const { kind, response } = reply as Extract<ClientResponse, { readonly kind: "answer" }>;
        if (kind !== "answer" || response.kind !== "status" || same.refusals.length === REFUSALS_MAX) return;
        if (INVALID.includes(response.status.code)) same.refusals.push(response.status.message);
      },
    };
  },
};

/**
 * Explains why the replay of a recording from release 366bd7d diverges. The rejected requests are only likely causes,
 * because a recording does not contain the original answers.
 */
function whyReleaseDiffers(fromUs: Micros, toUs: Micros, refusals: readonly string[]): string {
  const [from, to] = [fromUs, toUs].map((us) => formatSeconds(us / 1e6));
  const cause =
    refusals.length === 0
      ? "The API server and the controllers have been corrected since that release"
      : `The API server refuses more than that release did. In that time, it has refused: ${refusals.join("; ")}`;
  return `an early 0.1.0 release made this recording, and the run begins to differ from it between ${from} and ${to}. ${cause}. All recorded requests are still replayed; only that release repeats the run exactly`;
}
