/**
 * Rules that the server applies to a struct wherever it appears: defaults and conversions that no model relies on, and
 * the removal of fields whose feature gates are off. Structs are identified by their OpenAPI names, without the prefix
 * `io.k8s.api.`.
 */
import type { Json } from "../../../machinery/kinds/index.ts";
import { pullPolicyFor } from "../pod-defaults.ts";

/** A mutable copy of a struct's fields, which a decoding or encoding rule may modify. */
export type Fields = Record<string, Json | undefined>;

type Rule = (fields: Fields) => void;

function table<T>(entries: Readonly<Record<string, T>>): ReadonlyMap<string, T> {
  return new Map(Object.entries(entries).map(([name, value]) => [`io.k8s.api.${name}`, value]));
}

function fill(defaults: Fields): Rule {
  return (fields) => {
    for (const name in defaults) fields[name] ??= defaults[name];
  };
}

/**
 * Creates a rule that keeps a legacy single-value field consistent with the first item of the list that replaced it. If
 * they disagree, the legacy field wins (core/v1 conversion.go).
 */
function firstOf(single: string, list: string, key?: string): Rule {
  return (fields) => {
    const [first] = (fields[list] ?? []) as readonly Json[];
    const listed = key === undefined ? first : (first as Fields | undefined)?.[key];
    const own = fields[single];
    if (own === undefined) {
      if (listed) fields[single] = listed;
    } else if (own !== listed) fields[list] = [key === undefined ? own : { [key]: own }];
  };
}

/** The rules that are applied to a struct after it is decoded (the files defaults.go and conversion.go of pkg/apis). */
export const ON_DECODE = table<Rule>({
  "core.v1.PodSpec": (spec) => {
    if (spec["serviceAccount"] === undefined) return;
    spec["serviceAccountName"] ??= spec["serviceAccount"];
    delete spec["serviceAccount"];
  },
  "core.v1.PodStatus": firstOf("podIP", "podIPs", "ip"),
  "core.v1.NodeSpec": firstOf("podCIDR", "podCIDRs"),
  "core.v1.GRPCAction": fill({ service: "" }),
  "core.v1.HostPathVolumeSource": fill({ type: "" }),
  "core.v1.AzureDiskVolumeSource": fill({ readOnly: false }),
  "core.v1.FileKeySelector": fill({ optional: false }),
  "core.v1.ImageVolumeSource": (source) => {
    source["pullPolicy"] ??= pullPolicyFor(String(source["reference"] ?? ""));
  },
  "core.v1.NamespaceStatus": fill({ phase: "Active" }),
  "core.v1.PersistentVolumeStatus": fill({ phase: "Pending" }),
  "core.v1.PersistentVolumeClaimStatus": fill({ phase: "Pending" }),
  "discovery.v1.EndpointPort": fill({ name: "" }),
});

/** The rules that are applied to a struct when it is encoded for a client. */
export const ON_ENCODE = table<Rule>({
  "core.v1.PodSpec": (spec) => {
    if (spec["serviceAccountName"] !== undefined) spec["serviceAccount"] = spec["serviceAccountName"];
  },
});

/**
 * The fields that the server drops because their feature gates are off, by struct (the functions dropDisabledFields of
 * pkg/registry and pkg/api).
 */
export const DISABLED = table<readonly string[]>({
  "core.v1.Lifecycle": ["stopSignal"],
  "core.v1.PodSpec": ["schedulingGroup"],
  "core.v1.PodStatus": ["nodeAllocatableResourceClaimStatuses"],
  "core.v1.VolumeProjection": ["clusterTrustBundle", "podCertificate"],
  "core.v1.VolumeMountStatus": ["volumeStatus"],
  "core.v1.NodeSpec": ["configSource"],
  "core.v1.NodeStatus": ["config"],
  "coordination.v1.LeaseSpec": ["strategy", "preferredHolder"],
  "discovery.v1.Endpoint": ["deprecatedTopology"],
  "storage.v1.CSIDriverSpec": ["preventPodSchedulingIfMissing"],
  "resource.v1.Device": ["nodeAllocatableResourceMappings"],
  "resource.v1.DeviceAttribute": ["bools", "ints", "strings", "versions"],
});
