import type { ApiResponse } from "../../models/machinery/api.ts";
import type { KubeObject, Pod } from "../../models/machinery/kinds/index.ts";
import { POD_SECURITY_ENFORCE_LABEL } from "../../models/machinery/well-known.ts";
import { runsPlugins } from "../cluster/admission.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { containersOf } from "../cluster/containers.ts";
import { admissionListenersOf } from "./admissions.ts";
import { versionsSince } from "./history.ts";

const LEVELS = ["privileged", "baseline", "restricted"];

/**
 * It knows the controls of the latest standards that generated pods have fields for. `upstream/security` compares all
 * controls and versions with a real server.
 */
export const podSecurityIsEnforced: ClusterProperty = {
  id: "apiserver/pod-security-is-enforced",
  kind: "always",
  summary: "Pod Security refuses a new pod exactly if it breaks the standard that its namespace enforces.",
  source: "kubernetes concepts, Pod Security Standards; Pod Security Admission",
  monitor(context) {
    const calls = callLedgerOf(context);
    admissionListenersOf(context).push(({ call, request, response, knownFrom }) => {
      const isRefused = isRefusedByPodSecurity(response);
      if (
        request.resource !== "pods" ||
        (response.kind !== "object" && !isRefused) ||
        !runsPlugins(context, "PodSecurity")
      )
        return;
      const namespaces = versionsSince(calls.ledger, "namespaces", request.namespace, knownFrom);
      if (namespaces === null) return;
      const met = strictestMet(request.object as Pod);
      if (namespaces.some(({ object }) => enforcedBy(object) > met === isRefused)) return;
      const verdict = `${isRefused ? "refuses" : "admits"} pod ${keyOfRequest(request)}, which meets ${LEVELS[met]} at most`;
      context.violate(
        `${call.server} ${verdict}, and its namespace enforces ${LEVELS[enforcedBy(namespaces[0]!.object)]}`,
      );
    });
    return calls.with();
  },
};

export function isRefusedByPodSecurity(response: ApiResponse): boolean {
  return response.kind === "status" && response.status.message.includes("violates PodSecurity");
}

function enforcedBy(namespace: KubeObject | null): number {
  return LEVELS.indexOf(namespace?.metadata.labels?.[POD_SECURITY_ENFORCE_LABEL] ?? "privileged");
}

interface Settings {
  readonly allowPrivilegeEscalation?: boolean;
  readonly capabilities?: { readonly add?: readonly string[]; readonly drop?: readonly string[] };
  readonly privileged?: boolean;
  readonly runAsNonRoot?: boolean;
  readonly runAsUser?: number;
  readonly seccompProfile?: { readonly type: string };
}

/** The position in {@link LEVELS} of the strictest standard that a pod meets. */
function strictestMet({ spec }: Pod): number {
  const ofPod = (spec.securityContext ?? {}) as Settings;
  const containers = containersOf(spec);
  const effective = containers.map(({ securityContext }): Settings => ({ ...ofPod, ...(securityContext as Settings) }));
  const all = [ofPod, ...effective];
  const added = effective.flatMap(({ capabilities }) => capabilities?.add ?? []);
  const isBaseline =
    spec.hostNetwork !== true &&
    !spec.volumes?.some((volume) => "hostPath" in volume) &&
    !containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort)) &&
    !all.some(({ privileged, seccompProfile }) => privileged === true || seccompProfile?.type === "Unconfined") &&
    added.every((name) => name === "CHOWN" || name === "NET_BIND_SERVICE");
  const isRestricted =
    !all.some(({ runAsNonRoot, runAsUser }) => runAsNonRoot === false || runAsUser === 0) &&
    added.every((name) => name === "NET_BIND_SERVICE") &&
    effective.every(
      (one) =>
        one.runAsNonRoot &&
        one.seccompProfile &&
        one.allowPrivilegeEscalation === false &&
        one.capabilities?.drop?.includes("ALL"),
    );
  return isBaseline ? (isRestricted ? 2 : 1) : 0;
}
