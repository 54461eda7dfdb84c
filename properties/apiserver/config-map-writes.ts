/** The writes of ConfigMaps by a scenario's kubectl. A ConfigMap has no defaults, so each result is known exactly. */
import type { ApiRequest, ApiResponse, ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest, racingCalls } from "../cluster/calls.ts";
import type { ClusterContext } from "../cluster/cluster-property.ts";
import { hasWebhooks } from "./admissions.ts";
import { cachedDefinitionOf, versionsSince } from "./history.ts";

/**
 * Returns why a response is wrong if the request was applied to the version `before` (null if the object did not
 * exist), or null if the response is correct.
 */
type WriteCheck = (request: ApiRequest, before: KubeObject | null, response: ApiResponse) => string | null;

/**
 * Returns a monitor that requires the response to each ConfigMap write to be correct for some version of the object
 * since the request was sent.
 *
 * @param custom custom resources without defaults, whose writes are checked too
 */
export function checkConfigMapWrites(
  context: ClusterContext,
  checkWrite: WriteCheck,
  custom: readonly ResourceName[] = [],
) {
  const calls = callLedgerOf(context);
  /** The custom resources that a server may have written without knowing their schema. */
  const untyped = new Set<ResourceName>();
  const racing = racingCalls(calls, ["configmaps", ...custom]);
  calls.listen({
    resources: ["configmaps", ...custom],
    called(call) {
      if (custom.includes(call.request.resource) && cachedDefinitionOf(context, call) === undefined)
        untyped.add(call.request.resource);
    },
    answered(call, response) {
      const { from, server, request, sentAt } = call;
      if (context.processes.find(({ id }) => id === from)?.config.kind !== "kubectl") return;
      if (request.verb === "delete" || request.verb === "deletecollection" || hasWebhooks(calls.ledger)) return;
      if (untyped.has(request.resource)) return;
      const key = keyOfRequest(request);
      const all = versionsSince(calls.ledger, request.resource, key, sentAt) ?? [];
      // Most patches change nothing the second time, so the request's own write would explain a wrong result.
      const versions = racing.has(call) ? all : all.slice(-1);
      const reasons = versions.map(({ object }) =>
        checkWrite(request, request.verb === "create" ? null : object, response),
      );
      if (reasons.length > 0 && !reasons.includes(null))
        context.violate(`${server} answers a ${request.verb} of ${request.resource} ${key} ${reasons.at(-1)}`);
    },
  });
  return calls.with();
}
