import { request as http } from "node:http";
import { request as https } from "node:https";
import { posix } from "node:path";
import type { ReviewCall, ReviewOutcome } from "../../../../models/machinery/api.ts";
import type { Json } from "../../../../models/machinery/kinds/index.ts";

/** The addresses of this machine. Webhooks elsewhere are not called. */
const LOOPBACK = ["localhost", "127.0.0.1", "[::1]"];

/** Calls an admission webhook that runs on this machine, such as that of an operator's test. */
export function callWebhook(
  { url: plain, caBundle, timeoutSeconds }: ReviewCall,
  review: Json,
): Promise<ReviewOutcome> {
  // The webhook learns how long the server waits.
  const url = `${plain}${plain.includes("?") ? "&" : "?"}timeout=${timeoutSeconds}s`;
  const failed = (why: string): ReviewOutcome => ({
    kind: "failed",
    message: `failed to call webhook: Post ${JSON.stringify(url)}: ${why}`,
  });
  const to = URL.canParse(url) ? new URL(url) : null;
  if (to === null || !LOOPBACK.includes(to.hostname))
    return Promise.resolve(failed("only webhooks on this machine are called"));
  // envtest writes two slashes before the path (client-go cleans it, too: rest/request.go, NewRequest).
  to.pathname = posix.normalize(to.pathname);
  return new Promise((done) => {
    // The bundle may have only the webhook's own certificate, without its authority: envtest does so, and Go trusts it.
    const trust = { ca: Buffer.from(caBundle ?? "", "base64"), allowPartialTrustChain: true };
    const ca = caBundle === undefined ? {} : trust;
    const signal = AbortSignal.timeout(timeoutSeconds * 1000);
    const options = {
      method: "POST",
      headers: { "content-type": "application/json", accept: "application/json, */*" },
      signal,
      ...ca,
    };
    const request = (to.protocol === "https:" ? https : http)(to, options, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (part: string) => {
        text += part;
      });
      response.on("error", (error) => done(failed(error.message)));
      response.on("end", () => {
        if (response.statusCode !== 200) return done(failed(`status ${response.statusCode}`));
        try {
          done({ kind: "answered", review: JSON.parse(text) });
        } catch {
          done(failed("the answer is no JSON"));
        }
      });
    });
    request.on("error", (error) => done(failed(signal.aborted ? "context deadline exceeded" : error.message)));
    request.end(JSON.stringify(review));
  });
}
