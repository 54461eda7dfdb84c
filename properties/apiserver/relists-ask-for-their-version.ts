import { mapGet } from "../../models/kernel/index.ts";
import type { Status } from "../../models/machinery/api.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf } from "../cluster/informers.ts";

/**
 * Checks the resourceVersion with which an informer lists again. A wrong version only does harm if the server lags, so
 * the property checks the request itself and not its result.
 */
export const relistsAskForTheirVersion: ClusterProperty = {
  id: "apiserver/relists-ask-for-their-version",
  kind: "always",
  components: "cluster",
  summary:
    "An informer that lists again asks for nothing older than it has seen, and for the latest version if the server did not have that one.",
  source: "kubernetes client-go tools/cache/reflector.go, relistResourceVersion, list; kubernetes#59848, #91073",
  monitor(context) {
    /** For each process and resource, the resourceVersion that a server has refused since the last list. */
    const refused = new Map<string, string>();
    return {
      concerns: { changes: ["informers"], messages: ["apiCall"], notes: [] },
      onStep({ id }, before, _after, input) {
        if (input.kind !== "receive" || input.message.kind !== "apiAnswer") return;
        const { response } = input.message;
        const api = apiOf(before);
        const call = api === null ? undefined : mapGet(api.calls, input.message.id);
        if (call === undefined || call.informer < 0 || call.request.verb !== "list") return;
        const key = `${id} ${call.request.resource}`;
        if (response.kind === "list") refused.delete(key);
        else if (response.kind === "status" && isUnavailable(response.status))
          refused.set(key, call.request.resourceVersion);
      },
      onSend({ id, state }, _to, message) {
        if (message.kind !== "apiCall" || message.request.verb !== "list") return;
        const api = apiOf(state);
        const informer = api?.informers[mapGet(api.calls, message.id)?.informer ?? -1];
        const { resource, resourceVersion: asked } = message.request;
        if (informer === undefined || informer.resourceVersion === "" || asked === "") return;
        const who = `the informer of ${id} for ${resource}`;
        if (Number(asked) < Number(informer.resourceVersion))
          context.violate(`${who} lists from version ${asked}, although it has seen ${informer.resourceVersion}`);
        else if (refused.get(`${id} ${resource}`) === asked)
          context.violate(`${who} asks again for version ${asked}, which its server did not have`);
      },
    };
  },
};

function isUnavailable({ code, details }: Status): boolean {
  return code === 410 || (details?.causes ?? []).some(({ reason }) => reason === "ResourceVersionTooLarge");
}
