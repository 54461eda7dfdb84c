import type {
  Job,
  KubeObject,
  ObjectMeta,
  PersistentVolume,
  StringMap,
} from "../../../../models/machinery/kinds/index.ts";
import { JOB_UID_LABEL, LEGACY_JOB_UID_LABEL } from "../../../../models/machinery/well-known.ts";

/** Metadata that the API server sets. `kubectl get -o yaml` prints it, but it means nothing in another cluster. */
const SERVER_META = [
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "selfLink",
  "managedFields",
  "ownerReferences",
];

const UID_LABELS = [LEGACY_JOB_UID_LABEL, JOB_UID_LABEL];

/** The object without fields that only make sense in the cluster that it comes from. */
export function withoutServerFields(object: KubeObject): KubeObject {
  const { status: _, ...rest } = object as KubeObject & { readonly status?: unknown };
  const metadata = Object.fromEntries(
    Object.entries(object.metadata).filter(([name]) => !SERVER_META.includes(name)),
  ) as unknown as ObjectMeta;
  const cleaned = { ...rest, metadata };
  if (object.kind === "Job") return withoutJobUid(cleaned as Job);
  if (object.kind === "PersistentVolume") return withoutClaimUid(cleaned as PersistentVolume);
  return cleaned;
}

/**
 * Removes the generated selector and UID labels from a Job, because the Job gets a different UID in another cluster.
 */
function withoutJobUid(job: Job): KubeObject {
  const { spec } = job;
  if (typeof spec !== "object" || spec === null || spec.manualSelector === true) return job;
  const matchLabels = spec.selector?.matchLabels;
  if (matchLabels === undefined || !UID_LABELS.some((label) => matchLabels[label] !== undefined)) return job;
  const { selector: _, ...others } = spec;
  const labels = withoutUid(spec.template?.metadata?.labels);
  const template = { ...spec.template, metadata: { ...spec.template?.metadata, labels } };
  const metadata = { ...job.metadata, labels: withoutUid(job.metadata.labels) };
  return { ...job, metadata, spec: { ...others, template } } as Job;
}

function withoutUid(labels: StringMap | undefined): StringMap {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([name]) => !UID_LABELS.includes(name)));
}

function withoutClaimUid(volume: PersistentVolume): KubeObject {
  const reference = volume.spec?.claimRef;
  if (typeof reference !== "object" || reference === null) return volume;
  const { uid: _, resourceVersion: __, ...claimRef } = reference;
  return { ...volume, spec: { ...volume.spec, claimRef } } as PersistentVolume;
}
