import { bundleViewer, renderDocument } from "../../../runner/pages/document.ts";
import { withoutSecretValues } from "../../cluster/scenario/scenario-secrets.ts";
import type { CheckData } from "../result.ts";

/** Renders the HTML report of `check`, which shows what incidents do to the user's manifests. */
export async function renderCheckPage(data: CheckData): Promise<string> {
  const script = await bundleViewer("src/kubernetes/check/page/check.tsx", "startCheck");
  return renderDocument("seatrial check", script, withoutSecretValues(data));
}
