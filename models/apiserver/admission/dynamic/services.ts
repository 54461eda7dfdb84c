/** Webhooks behind a Service (kube-aggregator pkg/apiserver/resolvers.go, apiserver pkg/util/proxy). */
import type { EndpointSlice, Service } from "../../../machinery/kinds/index.ts";
import { SERVICE_NAME_LABEL } from "../../../machinery/well-known.ts";
import type { ObjectReader } from "../../authorization/authorizer.ts";
import type { ServiceReference } from "../../kinds/custom/schema.ts";

/** Why a call would not reach a pod, or null if it would. */
export function serviceFailure(
  objects: ObjectReader,
  reference: ServiceReference,
  timeoutSeconds: number,
): string | null {
  const { name = "", namespace = "", path = "/", port = 443 } = reference;
  const failed = (why: string) =>
    `failed to call webhook: Post "https://${name}.${namespace}.svc:${port}${path}?timeout=${timeoutSeconds}s": ${why}`;
  const service = objects.get("services", namespace, name) as Service | null;
  if (service === null) return failed(`service "${name}" not found`);
  if (service.spec.type === "ExternalName") return null;
  if (service.spec.clusterIP === "None") return failed('cannot route to service with ClusterIP "None"');
  if (!service.spec.ports?.some((one) => one.port === port))
    return failed(`no service port ${port} found for service "${name}"`);
  const isReady = (objects.list("endpointslices", namespace) as readonly EndpointSlice[]).some(
    ({ metadata, endpoints }) =>
      metadata.labels?.[SERVICE_NAME_LABEL] === name &&
      endpoints?.some(({ conditions }) => conditions?.ready !== false),
  );
  return isReady ? null : failed(`no endpoints available for service "${name}"`);
}
