import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { INGRESS_CLASS_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import type { Fact } from "./types.ts";

/** A controller in the cluster collects changes before it reconfigures its proxy. */
const IN_CLUSTER_SECONDS = 2;
/** The load balancer of a cloud is configured through the cloud's API. */
const CLOUD_SECONDS = 10;
const CLOUD_CLASSES = /^(alb|gce|gce-internal|azure[-/]application-gateway)$/;

/** How long the controller of an Ingress or a route goes on using endpoints that have changed. */
export function inferEndpointDelay(entryPoint: KubeObject): Fact<number> {
  const { annotations = {} } = entryPoint.metadata;
  const { ingressClassName } = (entryPoint as { readonly spec?: { readonly ingressClassName?: string } }).spec ?? {};
  const name = ingressClassName ?? annotations[INGRESS_CLASS_ANNOTATION] ?? "";
  if (!CLOUD_CLASSES.test(name))
    return { value: IN_CLUSTER_SECONDS, evidence: "usual for a controller in the cluster" };
  const field = ingressClassName === undefined ? "metadata.annotations" : "spec.ingressClassName";
  return { value: CLOUD_SECONDS, evidence: `class ${name}, a load balancer of a cloud`, field };
}
