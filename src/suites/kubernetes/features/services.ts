import { fc } from "../../../harness/fast-check.ts";
import { overlay } from "../overlay.ts";
import { type FeatureTable, SERVING_KINDS } from "./feature.ts";

const SINGLE_STACK = { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" };

/** @param index the number of the workload, from which a chosen port follows */
function serviceSpecs(index: number): readonly object[] {
  return [
    SINGLE_STACK,
    { clusterIP: "None", clusterIPs: ["None"] },
    { type: "LoadBalancer", allocateLoadBalancerNodePorts: false },
    { type: "LoadBalancer", loadBalancerClass: "example.com/other" },
    { type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort: 30_050 + index },
    { type: "ExternalName", externalName: "example.com", selector: null },
  ];
}

/** Services that no client of the suite `network` asks, but that controllers, allocators and proxies have to handle. */
export const SERVICE_FEATURES: FeatureTable = {
  serviceWithNamedPort: {
    kinds: SERVING_KINDS,
    weight: 0.7,
    forWorkload: ({ name, namespace }, { plans }) =>
      fc.constantFrom(...serviceSpecs(plans.findIndex((plan) => plan.name === name))).map((more) => {
        const ports = [{ name: "metrics", port: 9090, targetPort: "metrics", appProtocol: "http" }];
        const spec = overlay({ selector: { app: name }, ports }, more);
        return {
          container: { ports: [{ name: "metrics", containerPort: 9100 }] },
          objects: [{ apiVersion: "v1", kind: "Service", metadata: { name: `metrics-${name}`, namespace }, spec }],
        };
      }),
  },
};
