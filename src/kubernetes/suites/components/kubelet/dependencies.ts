/** Generates the Secrets, ConfigMaps and volumes for which a pod of a kubelet's component run waits. */
import { ATTACHMENTS, attachmentOf, NO_ATTACHER } from "../../../../../models/machinery/attachments.ts";
import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import type { WorkloadPatch } from "../../../cluster/scenario/workload-plan.ts";
import { objectRef } from "../../shared/episode.ts";
import { type Action, applying, deleting, reporting } from "../../shared/features/lifecycle/actions.ts";
import { KEY, references } from "../../shared/features/pods/dependencies.ts";
import { manifest } from "../../shared/workloads.ts";
import { NODE } from "./events.ts";

/** The fields by which a pod and its main container need an object, the objects at the start, and their change. */
export interface Dependency extends Pick<WorkloadPatch, "pod" | "container"> {
  readonly objects: readonly ManifestSpec[];
  readonly change: Action;
}

const NAME = "needed";

function secret(kind: "Secret" | "ConfigMap"): Arbitrary<Dependency> {
  const withKey = (key: string) => ({ apiVersion: "v1", kind, metadata: { name: NAME }, data: { [key]: "dmFsdWU=" } });
  const history = fc.constantFrom(
    { objects: [], change: applying(withKey(KEY)) },
    { objects: [withKey("other")], change: applying(withKey(KEY)) },
    { objects: [withKey(KEY)], change: deleting(objectRef(`${kind.toLowerCase()}s`, "default", NAME)) },
  );
  const reference = fc.constantFrom(...[false, false, true].flatMap((optional) => references(kind, NAME, optional)));
  return fc.tuple(reference, history).map(([fields, rest]) => ({ ...fields, ...rest }));
}

const CLAIM = manifest("v1", "PersistentVolumeClaim", "", NAME, {
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, volumeName: NAME },
});

const volume: Arbitrary<Dependency> = fc
  .tuple(weighted([3, "disk.example.com"], [1, NO_ATTACHER]), fc.boolean())
  .map(([attacher, attached]) => {
    const attachment = attachmentOf(NAME, NODE, attacher);
    return {
      pod: { volumes: [{ name: NAME, persistentVolumeClaim: { claimName: NAME } }] },
      objects: [CLAIM, { ...attachment, status: { attached } }],
      change: reporting(objectRef(ATTACHMENTS, "", attachment.metadata.name), { attached: true }),
    };
  });

export const dependency: Arbitrary<Dependency> = fc.oneof(secret("Secret"), secret("ConfigMap"), volume);
