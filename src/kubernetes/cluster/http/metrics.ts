import type { Micros } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse } from "../../../../models/machinery/api.ts";
import { listRequest } from "../../../../models/machinery/client/requests.ts";
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { milliValue } from "../../../../models/machinery/quantity.ts";
import { notFound } from "../../../../models/machinery/status.ts";
import { timeOf } from "../../../../models/machinery/time.ts";
import type { ResponseFormat } from "./content-types.ts";
import { type HttpResponse, jsonResponse, toStatusResponse } from "./http.ts";
import type { ResourcePath } from "./resource-paths.ts";

/**
 * The metrics.k8s.io API, which `kubectl top` uses to show the resource usage of pods and nodes. A simulated container
 * uses exactly its resource requests while it runs. A node without pods has no metrics.
 */

type Usage = Extract<ResponseFormat, { readonly kind: "usage" }>;

/** Returns the request that lists the running pods from which the requested metrics are computed. */
export function podRequestForMetrics({ resource, namespace, name }: ResourcePath, labelSelector: string): ApiRequest {
  const isPods = resource.plural === "pods";
  const at = name === "" ? "" : `${isPods ? "metadata.name" : "spec.nodeName"}=${name}`;
  const fieldSelector = [at, "status.phase=Running"].filter(Boolean).join(",");
  return listRequest("pods", { namespace, labelSelector: isPods ? labelSelector : "", fieldSelector });
}

export function metricsResponse(
  { items }: Extract<ApiResponse, { readonly kind: "list" }>,
  { of, name }: Usage,
  wallUs: Micros,
): HttpResponse {
  const pods = items as readonly Pod[];
  const kind = of === "pods" ? "PodMetrics" : "NodeMetrics";
  const all = of === "pods" ? pods.map(podMetrics) : nodeMetrics(pods);
  const apiVersion = "metrics.k8s.io/v1beta1";
  const told = all.map((one) => ({ kind, apiVersion, timestamp: timeOf(wallUs), window: "15s", ...one }));
  if (name === "") return jsonResponse(200, { kind: `${kind}List`, apiVersion, metadata: {}, items: told });
  const [first] = told;
  return first === undefined ? toStatusResponse(notFound(`${of}.metrics.k8s.io`, name)) : jsonResponse(200, first);
}

function podMetrics({ metadata, spec }: Pod): object {
  const { name, namespace, labels } = metadata;
  const own = { name, namespace, ...(labels === undefined ? {} : { labels }) };
  return { metadata: own, containers: spec.containers.map((one) => ({ name: one.name, usage: usageOf([one]) })) };
}

function nodeMetrics(pods: readonly Pod[]): readonly object[] {
  const nodes = [...new Set(pods.map(({ spec }) => spec.nodeName ?? ""))].toSorted();
  return nodes.map((name) => {
    const containers = pods.filter(({ spec }) => spec.nodeName === name).flatMap(({ spec }) => spec.containers);
    return { metadata: { name }, usage: usageOf(containers) };
  });
}

function usageOf(containers: Pod["spec"]["containers"]): object {
  const sum = (resource: string) =>
    containers.reduce((total, { resources }) => total + milliValue(resources?.requests?.[resource] ?? 0), 0);
  return { cpu: `${sum("cpu")}m`, memory: `${Math.ceil(sum("memory") / 1000 / 1024)}Ki` };
}
