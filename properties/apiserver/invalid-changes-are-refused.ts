import type { Job, KubeObject, Pod, ReplicaSet } from "../../models/machinery/kinds/index.ts";
import { type ApiCall, callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Fields, same, selects } from "../cluster/objects.ts";
import { isAbout, sameOrEmpty } from "./effects.ts";

/** The immutable spec fields of each resource. */
const IMMUTABLE: Readonly<Record<string, readonly string[]>> = {
  deployments: ["selector"],
  replicasets: ["selector"],
  daemonsets: ["selector"],
  statefulsets: ["selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates"],
  jobs: ["selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex", "managedBy", "successPolicy"],
  persistentvolumeclaims: ["accessModes", "selector", "volumeMode"],
  pods: ["restartPolicy", "priority", "priorityClassName", "schedulerName", "volumes", "topologySpreadConstraints"],
};

/**
 * Checks that no invalid change is stored. The property covers the rules on which controllers and kubelets rely, and
 * not all of validation.
 */
export const invalidChangesAreRefused: ClusterProperty = {
  id: "apiserver/invalid-changes-are-refused",
  kind: "always",
  components: ["apiserver"],
  summary:
    "Immutable fields never change, a pod's spec changes only in the ways that are allowed, and a workload selects its template and has no negative size.",
  source:
    "kubernetes pkg/apis/core/validation, ValidatePodUpdate, ValidateConfigMapUpdate; pkg/apis/apps/validation; pkg/apis/batch/validation, ValidateJobSpecUpdate",
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.ledger.on([...Object.keys(IMMUTABLE), "configmaps", "secrets"], (change) => {
      const { resource, key, before, after, revision } = change;
      if (before === null || after === null) return;
      const mayResize = () => [...calls.unsettled()].some((call) => isResize(call) && isAbout(call.request, change));
      const why = whyInvalid(resource, before, after, mayResize);
      if (why !== null) context.violate(`${resource} ${key} ${why}`, { revision });
    });
    return calls.with();
  },
};

function isResize({ request }: ApiCall): boolean {
  return (request.verb === "update" || request.verb === "patch") && request.subresource === "resize" && !request.dryRun;
}

function whyInvalid(resource: string, before: KubeObject, after: KubeObject, mayResize: () => boolean): string | null {
  const old = before as unknown as Fields;
  const now = after as unknown as Fields;
  if (before.metadata.creationTimestamp !== after.metadata.creationTimestamp) return "changes its time of creation";
  const isKept = (name: string) => sameOrEmpty(old[name], now[name]);
  if (old["immutable"] === true && !(now["immutable"] === true && isKept("data") && isKept("binaryData")))
    return "changes, although it is immutable";
  if (same(old["spec"], now["spec"])) return null;
  const changed = IMMUTABLE[resource]?.find(
    (name) => !same((old["spec"] as Fields)[name], (now["spec"] as Fields)[name]),
  );
  if (changed !== undefined) return `changes its immutable field ${changed}`;
  if (resource === "pods") return whyInvalidPod(before as Pod, after as Pod, mayResize());
  if (resource === "persistentvolumeclaims") return null;
  const { selector, template, replicas = 0 } = (after as ReplicaSet).spec;
  if (!selects(selector, template?.metadata?.labels)) return "does not select its own template";
  if (replicas < 0) return `has ${replicas} replicas`;
  return resource === "jobs" ? whyInvalidJob(before as Job, after as Job) : null;
}

function whyInvalidPod({ spec: old }: Pod, { spec }: Pod, mayResize: boolean): string | null {
  const mutable = mayResize ? { image: "", resources: {}, resizePolicy: [] } : { image: "" };
  const fixedPartOf = ({ containers, initContainers = [] }: Pod["spec"]) =>
    [...initContainers, ...containers].map((container) => ({ ...container, ...mutable }));
  if (!same(fixedPartOf(old), fixedPartOf(spec))) return "changes more of its containers than their images";
  const gates = old.schedulingGates ?? [];
  if (spec.schedulingGates?.some(({ name }) => !gates.some((gate) => gate.name === name))) return "gets a new gate";
  const isNarrowed = Object.entries(old.nodeSelector ?? {}).every(([key, value]) => spec.nodeSelector?.[key] === value);
  if (!isNarrowed || (gates.length === 0 && !same(old.nodeSelector ?? {}, spec.nodeSelector ?? {})))
    return "changes its node selector";
  const tolerates = (one: object) =>
    spec.tolerations?.some((other) => same({ ...one, tolerationSeconds: 0 }, { ...other, tolerationSeconds: 0 }));
  if (old.tolerations?.some((one) => !tolerates(one))) return "loses a toleration";
  const deadlineOf = ({ activeDeadlineSeconds }: Pod["spec"]) => activeDeadlineSeconds ?? Number.POSITIVE_INFINITY;
  return deadlineOf(spec) > deadlineOf(old) ? "gets a later deadline" : null;
}

function whyInvalidJob({ spec: old }: Job, { spec }: Job): string | null {
  const isElastic = spec.completionMode === "Indexed" && spec.completions === spec.parallelism;
  if (spec.completions !== old.completions && !isElastic) return "changes its completions";
  return old.suspend === true || same(old.template, spec.template) ? null : "changes its template while it may run";
}
