import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { WORKLOAD_KINDS, type WorkloadPatch } from "../../../../cluster/scenario/workload-plan.ts";
import { anyNode, episodeStart, objectRef, podRef } from "../../episode.ts";
import { IMAGES, manifest } from "../../workloads.ts";
import type { FeatureTable } from "../feature.ts";
import { type Action, applying, barePod, deleting, sequence } from "../lifecycle/actions.ts";

const SESSION = 3;
export const KEY = "needed";

type Kind = "Secret" | "ConfigMap";

/**
 * Returns one workload patch for each way in which a pod can refer to the named Secret or ConfigMap, such as mounting
 * it as a volume.
 */
export function references(kind: Kind, name: string, optional: boolean): readonly WorkloadPatch[] {
  const field = kind === "Secret" ? "secret" : "configMap";
  const items = [{ key: KEY, path: "file" }];
  const mounted = (source: object): WorkloadPatch => ({
    pod: { volumes: [{ name: "needed", ...source }] },
    container: { volumeMounts: [{ name: "needed", mountPath: "/needed" }] },
  });
  return [
    { container: { envFrom: [{ [`${field}Ref`]: { name, optional } }] } },
    { container: { env: [{ name: "NEEDED", valueFrom: { [`${field}KeyRef`]: { name, key: KEY, optional } } }] } },
    mounted({ [field]: { [kind === "Secret" ? "secretName" : "name"]: name, items, optional } }),
    mounted({ projected: { sources: [{ [field]: { name, items, optional } }] } }),
  ];
}

/** Features of the dependencies that a kubelet must find on its node or in the API before it starts a pod. */
export const DEPENDENCY_FEATURES: FeatureTable = {
  /** A pod's Secret or ConfigMap is created late, lacks a key, or is deleted. In most runs it is correct in the end. */
  requiredSecret: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload: ({ name: workload, namespace }, context) =>
      fc
        .tuple(fc.constantFrom<Kind>("Secret", "ConfigMap"), weighted([5, false], [1, true]))
        .chain(([kind, optional]) => {
          const name = `needed-by-${workload}`;
          const withKey = (key: string) => manifest("v1", kind, namespace, name, { data: { [key]: "dmFsdWU=" } });
          const put = (key: string) => applying(withKey(key));
          const remove = deleting(objectRef(`${kind.toLowerCase()}s`, namespace, name));
          const actions = fc.constantFrom([put(KEY)], [put("other"), put(KEY)], [remove, put(KEY)], [put(KEY), remove]);
          return fc
            .record({
              reference: fc.constantFrom(...references(kind, name, optional)),
              objects: fc.constantFrom([], [withKey("other")], [withKey(KEY)]),
              workload: sequence(episodeStart(context, 10_000), SESSION, actions),
            })
            .map(({ reference, ...part }) => ({ ...reference, ...part }));
        }),
  },

  /**
   * Pods bound to the same node ask for the same host port, or for that port with another address or protocol. Some use
   * the host network.
   */
  takenHostPort: {
    weight: 0.5,
    forCluster: (context) =>
      anyNode(context).chain((nodeName) => {
        const variant = fc.constantFrom({}, {}, { protocol: "UDP" }, { hostIP: "127.0.0.1" }, { hostIP: "127.0.0.2" });
        const creation = (name: string) =>
          fc
            .tuple(variant, weighted([2, false], [1, true]), weighted([3, false], [1, true]))
            .map(([more, hostNetwork, isOfSidecar]): Action => {
              const main = { name: "main", image: IMAGES.v1 };
              const listener = { ...main, ports: [{ containerPort: 7000, hostPort: 7000, ...more }] };
              const containers = isOfSidecar
                ? { initContainers: [{ ...listener, name: "listener", restartPolicy: "Always" }] }
                : { containers: [listener] };
              return applying(barePod({ name }, { nodeName, ...containers, ...(hostNetwork && { hostNetwork }) }));
            });
        const removal = fc.constant(deleting(podRef("port-1")));
        const actions = fc.tuple(creation("port-1"), creation("port-2"), removal, creation("port-3"));
        return sequence(episodeStart(context, 10_000), SESSION, actions).map((workload) => ({ workload }));
      }),
  },
};
