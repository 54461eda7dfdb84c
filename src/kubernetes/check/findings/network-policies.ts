import type { KubeObject, LabelSelector, ServicePort } from "../../../../models/machinery/kinds/index.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { isForMetrics } from "../application/guesses/service-roles.ts";
import { besides, declaredPortsOf, selectsPodsOf } from "../application/selection.ts";
import type { Finding } from "../result.ts";
import { type Context, finding, isBuiltIn, type Rule } from "./context.ts";

interface Peer {
  readonly podSelector?: LabelSelector;
  readonly namespaceSelector?: LabelSelector;
  readonly ipBlock?: unknown;
}

interface TrafficRule {
  readonly from?: readonly Peer[];
  readonly to?: readonly Peer[];
  readonly ports?: readonly {
    readonly port?: number | string;
    readonly endPort?: number;
    readonly protocol?: string;
  }[];
}

type Direction = "ingress" | "egress";

export interface NetworkPolicy extends KubeObject {
  readonly spec?: {
    readonly podSelector?: LabelSelector;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly TrafficRule[];
    readonly egress?: readonly TrafficRule[];
  };
}

/**
 * Returns the NetworkPolicies that isolate a workload's pods in one direction. Returns none if the manifests have a
 * Cilium or Calico policy, which may allow more.
 */
function policiesOf(
  workload: KubeObject,
  direction: Direction,
  context: Pick<Context, "objects">,
): readonly NetworkPolicy[] {
  const all = context.objects.filter(({ kind }) => kind.endsWith("NetworkPolicy"));
  if (!all.every(isBuiltIn) || podSpecOf(workload)?.hostNetwork === true) return [];
  return (besides(workload, all) as readonly NetworkPolicy[]).filter(
    ({ spec: { podSelector = {}, policyTypes = [], egress = [] } = {} }) =>
      (policyTypes.length === 0
        ? direction === "ingress" || egress.length > 0
        : policyTypes.some((type) => type.toLowerCase() === direction)) && selectsPodsOf(podSelector, workload),
  );
}

/** The ports of the cluster DNS. OpenShift's DNS pods listen on 5353. */
const DNS_PORTS = [53, 5353];

/**
 * Returns the egress NetworkPolicies that keep a workload from DNS. Policies are additive, so one rule in any policy that
 * selects a pod is enough. A pod with no egress rule at all has none, because it is meant to call nothing.
 */
export function policiesBlockingDns(workload: KubeObject, context: Pick<Context, "objects">): readonly KubeObject[] {
  const policies = policiesOf(workload, "egress", context).filter(({ spec }) => (spec?.egress ?? []).length > 0);
  return policies.some(({ spec }) => spec?.egress?.some(mayAllowDns)) ? [] : policies;
}

/** Reports egress NetworkPolicies that do not allow DNS. */
export const egressWithoutDns: Rule = (context) => {
  const found = new Map<KubeObject, Finding>();
  for (const workload of context.workloads) {
    const [policy] = policiesBlockingDns(workload, context);
    if (policy === undefined) continue;
    const text = `lets ${displayNameOf(workload)} resolve no name: no rule of its egress reaches the cluster's DNS`;
    const fix = "allow port 53 over UDP and TCP to kube-system";
    found.getOrInsert(policy, finding(policy, "egress-without-dns", "warning", { field: "spec.egress", text, fix }));
  }
  return [...found.values()];
};

function mayAllowDns({ to = [], ports = [] }: TrafficRule): boolean {
  const hasPort = ports.some(
    ({ port, endPort }) => typeof port !== "number" || DNS_PORTS.some((dns) => port <= dns && dns <= (endPort ?? port)),
  );
  // A peer with only a pod selector is in the policy's own namespace.
  const leavesNamespace = to.some(({ namespaceSelector, ipBlock }) => (namespaceSelector ?? ipBlock) !== undefined);
  return hasPort || (ports.length === 0 && (to.length === 0 || leavesNamespace));
}

/** A connection from a client to the pods behind a Service, which NetworkPolicies may allow or block. */
interface Call {
  /** The workload that sends the requests, or null for any client. */
  readonly client: KubeObject | null;
  readonly server: KubeObject;
  /** The Service's ports. The call is allowed if at least one of them is open. */
  readonly ports: readonly ServicePort[];
}

/**
 * Reports NetworkPolicies that close a Service's ports to all clients, or that keep a program from calling a Service
 * that it needs.
 */
export const blockedCalls: Rule = (context) => {
  if (context.application === undefined) return [];
  const { programs, providers } = context.application;
  const blocked = (client: KubeObject | null, keys: readonly string[], direction: Direction) => {
    const blockers = keys
      .flatMap((key) => providers.get(key) ?? [])
      .flatMap(({ service, workloads }) =>
        workloads.map((server) => blockerOf({ client, server, ports: service.spec.ports ?? [] }, direction, context)),
      );
    if (blockers.length === 0 || blockers.includes(undefined)) return [];
    const who = client === null ? "every client" : displayNameOf(client);
    const listed = (blockers[0]!.spec?.[direction] ?? []).flatMap(({ ports = [] }) => ports.map(({ port }) => port));
    const hasPortOfService = keys
      .flatMap((key) => providers.get(key)?.service.spec.ports ?? [])
      .some(({ port, targetPort }) => listed.includes(port) && (targetPort || port) !== port);
    return [
      finding(blockers[0]!, "policy-blocks-service", "warning", {
        field: `spec.${direction}`,
        key: `${who} ${keys[0]} ${direction}`,
        text: `keeps ${who} from Service ${keys[0]}: no ${direction} rule among the manifests allows it`,
        fix: hasPortOfService
          ? "allow the client on the port of the pods (targetPort), not on that of the Service"
          : `add an ${direction} rule that allows these requests`,
      }),
    ];
  };
  const closed = new Map(
    [...providers]
      .filter(([, { service }]) => service.spec.clusterIP !== "None" && !isForMetrics(service))
      .map(([key]) => [key, blocked(null, [key], "ingress")]),
  );
  const ofClients = [...programs.values()].flatMap(({ object, needs }) =>
    needs
      .filter(({ value }) => !closed.get(value[0]!)?.length)
      .flatMap(({ value }) => [...blocked(object, value, "ingress"), ...blocked(object, value, "egress")]),
  );
  return [...closed.values(), ofClients].flat();
};

/** Returns the NetworkPolicy to change if no rule allows a call, and otherwise undefined. */
function blockerOf({ client, server, ports }: Call, direction: Direction, context: Context): NetworkPolicy | undefined {
  const [own, other] = direction === "ingress" ? [server, client] : [client!, server];
  const policies = policiesOf(own, direction, context);
  const rulesOf = ({ spec }: NetworkPolicy) => spec?.[direction] ?? [];
  const isAllowed = policies.flatMap(rulesOf).some((rule) => {
    const peers = rule.from ?? rule.to ?? [];
    const hasPeer = other === null || peers.length === 0 || peers.some((peer) => mayMatch(peer, own, other));
    return hasPeer && (ports.length === 0 || ports.some((port) => opens(rule, port, server)));
  });
  return isAllowed ? undefined : (policies.find((policy) => rulesOf(policy).length > 0) ?? policies[0]);
}

/**
 * Returns whether a peer in a NetworkPolicy rule may match the pods of `other`. IP blocks and namespace selectors are
 * assumed to match, because pod addresses and namespace labels depend on the cluster.
 */
function mayMatch({ podSelector = {}, namespaceSelector, ipBlock }: Peer, own: KubeObject, other: KubeObject): boolean {
  if (ipBlock !== undefined || podSpecOf(other)?.hostNetwork === true) return true;
  const isInReach = namespaceSelector !== undefined || own.metadata.namespace === other.metadata.namespace;
  return isInReach && selectsPodsOf(podSelector, other);
}

/**
 * Returns whether a NetworkPolicy rule allows traffic to a Service port. It compares the pod's target port, because a
 * policy sees a connection after the proxy has translated the Service's port.
 */
function opens({ ports = [] }: TrafficRule, served: ServicePort, server: KubeObject): boolean {
  const numberOf = (port: number | string) =>
    typeof port === "number" ? port : declaredPortsOf(server).find(({ name }) => name === port)?.containerPort;
  const target = numberOf(served.targetPort || served.port);
  if (ports.length === 0 || target === undefined) return true;
  return ports.some(
    ({ port, endPort = 0, protocol = "TCP" }) =>
      protocol === (served.protocol ?? "TCP") &&
      (port === undefined || numberOf(port) === target || (Number(port) <= target && target <= endPort)),
  );
}
