import type { CampaignResult } from "../harness/result.ts";

/** The whole result. `seatrial schema result` documents its fields. */
export function renderJson(result: CampaignResult): string {
  return `${JSON.stringify(result, null, 2)}\n`;
}
