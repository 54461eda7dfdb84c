/** The objects by which an API server tells clients about itself (kubernetes pkg/controlplane/controller). */
import type { KubeObject } from "../machinery/kinds/index.ts";
import { cidrOf, formatAddress, indexedAddress } from "../machinery/net/index.ts";
import {
  IP_FAMILY_LABEL,
  IP_MANAGED_BY_LABEL,
  SERVICE_NAME_LABEL,
  SKIP_MIRROR_LABEL,
} from "../machinery/well-known.ts";

const NAME = "kubernetes";
const PLACE = { name: NAME, namespace: "default" };
const PORT = { name: "https", port: 6443, protocol: "TCP" };
/**
 * The address that the API server publishes. Masters have no addresses in the simulation, so this one, which is next to
 * the nodes' addresses, represents all of them.
 */
const ADDRESS = "192.168.254.1";
/** The time since which the default objects report being ready: the start of the simulated calendar. */
const READY_SINCE = "2026-01-01T00:00:00Z";

/** Returns the cluster IP of the `kubernetes` Service, which is the first address of the service IP range. */
function apiAddress(range: string): string {
  return formatAddress(indexedAddress(cidrOf(range), 1)!);
}

/** Returns the `kubernetes` Service as it is sent in its create request (kubernetesservice/controller.go). */
export function kubernetesService(range: string): KubeObject {
  const metadata = { ...PLACE, labels: { component: "apiserver", provider: NAME } };
  const ports = [{ ...PORT, port: 443, targetPort: PORT.port }];
  return object("v1", "Service", { metadata, spec: { clusterIP: apiAddress(range), ports } });
}

/**
 * Returns the objects that an API server creates at startup to tell clients about itself, in their stored form: the
 * Endpoints, EndpointSlice and IPAddress of the `kubernetes` Service (but not the Service), the default ServiceCIDR,
 * and the ConfigMap `extension-apiserver-authentication`.
 *
 * @param range the service cluster IP range
 * @param authority the cluster's CA certificate, in PEM
 */
export function defaultObjects(range: string, authority: string): readonly KubeObject[] {
  const ready = { type: "Ready", status: "True", lastTransitionTime: READY_SINCE, reason: "" };
  return [
    object("v1", "Endpoints", {
      metadata: { ...PLACE, labels: { [SKIP_MIRROR_LABEL]: "true" } },
      subsets: [{ addresses: [{ ip: ADDRESS }], ports: [PORT] }],
    }),
    object("discovery.k8s.io/v1", "EndpointSlice", {
      metadata: { ...PLACE, generation: 1, labels: { [SERVICE_NAME_LABEL]: NAME } },
      addressType: "IPv4",
      endpoints: [{ addresses: [ADDRESS], conditions: { ready: true } }],
      ports: [PORT],
    }),
    object("networking.k8s.io/v1", "ServiceCIDR", {
      metadata: { name: NAME },
      spec: { cidrs: [range] },
      status: { conditions: [{ ...ready, message: "Kubernetes default Service CIDR is ready" }] },
    }),
    object("networking.k8s.io/v1", "IPAddress", {
      metadata: {
        name: apiAddress(range),
        labels: { [IP_FAMILY_LABEL]: `IPv${cidrOf(range).family}`, [IP_MANAGED_BY_LABEL]: "ipallocator.k8s.io" },
      },
      spec: { parentRef: { resource: "services", ...PLACE } },
    }),
    object("v1", "ConfigMap", {
      metadata: { name: "extension-apiserver-authentication", namespace: "kube-system" },
      // The headers are those that kubeadm configures.
      data: {
        "client-ca-file": authority,
        "requestheader-allowed-names": '["front-proxy-client"]',
        "requestheader-client-ca-file": authority,
        "requestheader-extra-headers-prefix": '["X-Remote-Extra-"]',
        "requestheader-group-headers": '["X-Remote-Group"]',
        "requestheader-username-headers": '["X-Remote-User"]',
      },
    }),
  ];
}

function object<Content extends Pick<KubeObject, "metadata">>(apiVersion: string, kind: string, content: Content) {
  return { apiVersion, kind, ...content };
}
