/** Webhooks behind a Service (kube-aggregator pkg/apiserver/resolvers.go, apiserver pkg/util/proxy). */
import type { EndpointSlice, KubeObject, Service } from "../../../machinery/kinds/index.ts";
import { annotationOf } from "../../../machinery/meta.ts";
import { matchesLabels, selectorOfLabels } from "../../../machinery/selectors.ts";
import { SERVICE_NAME_LABEL } from "../../../machinery/well-known.ts";
import type { ObjectReader } from "../../authorization/authorizer.ts";
import type { ServiceReference } from "../../kinds/custom/schema.ts";

/**
 * The annotation that marks a pod as representing a simulated program. Unlike other pods, such a pod really runs code.
 */
export const PROGRAM_ANNOTATION = "seatrial.io/program";

/**
 * Returns the URL of a webhook whose Service selects the pod of a simulated program, or null if the Service selects no
 * such pod.
 */
export function programUrl(objects: ObjectReader, reference: ServiceReference): string | null {
  const { name = "", namespace = "", path = "/", port = 443 } = reference;
  const selector = (objects.get("services", namespace, name) as Service | null)?.spec.selector;
  const isProgram = (pod: KubeObject) =>
    annotationOf(pod, PROGRAM_ANNOTATION) !== null && matchesLabels(selectorOfLabels(selector), pod.metadata.labels);
  const isServed = selector !== undefined && objects.list("pods", namespace).some(isProgram);
  return isServed ? `https://${name}.${namespace}.svc:${port}${path}` : null;
}

/** Returns the reason why a webhook call to a Service would not reach a pod, or null if it would. */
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
