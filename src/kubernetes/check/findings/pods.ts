/** Rules for pod settings that cause problems in situations that no incident covers. */
import type { CheckedPod } from "../../../../models/apiserver/admission/pod-security/pod.ts";
import { policyOf, violationsOf } from "../../../../models/apiserver/admission/pod-security/standards.ts";
import { scaledValue } from "../../../../models/machinery/int-or-string.ts";
import type { Deployment, KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { HOSTNAME_LABEL } from "../../../../models/machinery/well-known.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { desiredPodCount, podMetadataOf, podSpecFieldOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";
import { declaredPortsOf, selectsPodsOf, volumesOf } from "../application/selection.ts";
import { finding, ofKind, type Rule } from "./context.ts";

/**
 * Reports pods that violate the Pod Security level that their namespace enforces. This is not a failure, because a
 * cluster may exempt the namespace, and a mutating webhook may add the missing fields.
 */
export const podSecurity: Rule = (context) => {
  const labels = new Map(ofKind(context, "Namespace").map(({ metadata }) => [metadata.name, metadata.labels]));
  return context.workloads.flatMap((workload) => {
    const { enforce } = policyOf(labels.get(workload.metadata.namespace ?? ""));
    const pod = { metadata: podMetadataOf(workload), spec: podSpecOf(workload) } as CheckedPod;
    const reasons = violationsOf(enforce, pod).map(({ reason }) => reason);
    if (reasons.length === 0) return [];
    return finding(workload, "pod-security", "warning", {
      field: podSpecFieldOf(workload),
      text: `gets no new pods: they violate the standard ${enforce.level} of their namespace (${reasons.join(", ")})`,
      fix: "meet the standard, or let the namespace enforce a lower one",
    });
  });
};

/**
 * Returns the service that a DaemonSet provides to the other pods on its node: the network, volumes or devices, or DNS.
 * Returns null if it provides none of these.
 */
function nodeServiceOf(agent: KubeObject): string | null {
  const mounts = (pattern: RegExp) => volumesOf(agent).some(({ hostPath }) => pattern.test(hostPath?.path ?? ""));
  if (mounts(/\/cni\/bin/)) return "network";
  if (mounts(/\/(plugins_registry|device-plugins)/)) return "volumes or devices";
  return declaredPortsOf(agent).some(({ containerPort }) => containerPort === 53) ? "DNS" : null;
}

export const agentPriorities: Rule = ({ workloads }) =>
  workloads.flatMap((workload) => {
    const provided =
      workload.kind === "DaemonSet" && !podSpecOf(workload)?.priorityClassName ? nodeServiceOf(workload) : null;
    if (provided === null) return [];
    return finding(workload, "agent-without-priority", "warning", {
      field: `${podSpecFieldOf(workload)}.priorityClassName`,
      text: `has no priority: a full node may evict it or leave it pending, although the other pods need it for their ${provided}`,
      fix: "set priorityClassName: system-node-critical",
    });
  });

/**
 * Reports `hostNetwork` pods that depend on a Service but use the DNS policy ClusterFirst. With `hostNetwork`, that
 * policy falls back to the node's resolver.
 */
export const hostResolvers: Rule = ({ application }) =>
  [...(application?.programs.values() ?? [])].flatMap(({ object, needs: [need] }) => {
    const { hostNetwork, dnsPolicy = "ClusterFirst" } = podSpecOf(object)!;
    if (need === undefined || hostNetwork !== true || dnsPolicy !== "ClusterFirst") return [];
    return finding(object, "host-network-without-dns", "warning", {
      field: `${podSpecFieldOf(object)}.hostNetwork`,
      text: `cannot resolve Service ${need.value[0]} (${need.evidence}): with hostNetwork, it asks the DNS of its node`,
      fix: "set dnsPolicy: ClusterFirstWithHostNet",
    });
  });

/**
 * Reports a Deployment that can roll out only with a spare node, because it allows one pod per node and no unavailable
 * pods. No incident shows this, because the assumed cluster always has a spare node.
 */
export const surges: Rule = (context) =>
  (context.hasGivenNodes ? [] : ofKind<Deployment>(context, "Deployment")).flatMap((deployment) => {
    const replicas = desiredPodCount(deployment);
    const why = whyOnePerNode(deployment);
    if (why === null || replicas === 0 || deployment.spec.strategy?.type === "Recreate") return [];
    const { maxSurge = "25%", maxUnavailable = "25%" } = deployment.spec.strategy?.rollingUpdate ?? {};
    if (scaledValue(maxSurge, replicas, true) === 0 || scaledValue(maxUnavailable, replicas, false) > 0) return [];
    // Most clusters have three nodes, but not always in a pool of its own.
    const hasPool = Object.keys(podSpecOf(deployment)?.nodeSelector ?? {}).some((key) => !/\/(os|arch)$/.test(key));
    return finding(deployment, "rollout-needs-spare-node", replicas > 2 || hasPool ? "warning" : "note", {
      field: "spec.strategy",
      text: `cannot roll out on only ${pluralize(replicas, "node")}: ${why} allows one pod a node, and maxUnavailable: ${maxUnavailable} lets no old pod go first`,
      fix: "set maxUnavailable: 1, or keep a spare node",
    });
  });

function whyOnePerNode(workload: KubeObject): string | null {
  const { affinity, hostNetwork } = podSpecOf(workload) ?? {};
  if (declaredPortsOf(workload).some(({ hostPort }) => hostPort || hostNetwork)) return "its host port";
  const repels = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.some(
    ({ topologyKey, labelSelector, matchLabelKeys = [] }) =>
      topologyKey === HOSTNAME_LABEL && matchLabelKeys.length === 0 && selectsPodsOf(labelSelector, workload),
  );
  return repels ? "its required podAntiAffinity" : null;
}
