import type { KubeObject, PodSpec, PodTemplateSpec } from "../../../../models/machinery/kinds/index.ts";

type Path = readonly string[];
type Fields = Readonly<Record<string, unknown>>;

const TEMPLATE: Path = ["spec", "template", "spec"];

/** The path of the pod spec in each kind. */
export const POD_SPEC_PATHS: Readonly<Record<string, Path>> = {
  Pod: ["spec"],
  ReplicaSet: TEMPLATE,
  Deployment: TEMPLATE,
  StatefulSet: TEMPLATE,
  DaemonSet: TEMPLATE,
  Job: TEMPLATE,
  CronJob: ["spec", "jobTemplate", "spec", "template", "spec"],
};

/** Returns the spec of a Pod, or the spec in a workload's pod template. Returns null if the object has none. */
export function podSpecOf(object: KubeObject): PodSpec | null {
  const path = POD_SPEC_PATHS[object.kind];
  return (path && partAt<PodSpec>(object, path)) ?? null;
}

function partAt<Part>(object: KubeObject, path: Path): Part | undefined {
  return path.reduce((at: unknown, name) => (at as Fields | undefined)?.[name], object) as Part | undefined;
}

/** Returns the number of pods that an object requests. A DaemonSet counts as one pod. */
export function desiredPodCount(object: KubeObject): number {
  const { replicas, parallelism } =
    (object as unknown as { readonly spec?: Readonly<Record<string, number>> }).spec ?? {};
  return replicas ?? parallelism ?? 1;
}

/** The path of the pod spec as a field: `spec.template.spec`. */
export function podSpecFieldOf({ kind }: KubeObject): string {
  return POD_SPEC_PATHS[kind]?.join(".") ?? "";
}

/** Returns the metadata (labels and annotations) of a Pod, or of a workload's pod template. */
export function podMetadataOf(object: KubeObject): NonNullable<PodTemplateSpec["metadata"]> {
  return partAt<PodTemplateSpec>(object, (POD_SPEC_PATHS[object.kind] ?? []).slice(0, -1))?.metadata ?? {};
}

/** The object with another pod spec. */
export function withPodSpec(object: KubeObject, spec: PodSpec): KubeObject {
  const replaced = (at: unknown, [name, ...rest]: Path): unknown =>
    name === undefined ? spec : { ...(at as Fields), [name]: replaced((at as Fields)[name], rest) };
  return replaced(object, POD_SPEC_PATHS[object.kind]!) as KubeObject;
}
