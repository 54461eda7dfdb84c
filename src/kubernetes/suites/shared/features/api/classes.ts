/** Features of the class objects for volumes and Ingresses. */
import {
  ATTRIBUTES_CLASSES,
  DEFAULT_INGRESS_CLASS_ANNOTATION,
  INGRESS_CLASS_ANNOTATION,
  NO_PROVISIONER,
} from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { manifest, storageClass } from "../../workloads.ts";
import type { ClusterPart, Command, FeatureContext } from "../feature.ts";
import { type Action, timeline } from "../lifecycle/actions.ts";
import { changeOf, changing, command, inRounds } from "./rounds.ts";

const STORAGE = "storage.k8s.io/v1";
const DRIVER = "csi.example.com";
const ACCESS = { accessModes: ["ReadWriteOnce"] };
const requesting = (storage: string) => ({ resources: { requests: { storage } } });

function claim(name: string, spec: object) {
  return manifest("v1", "PersistentVolumeClaim", "default", name, {
    spec: { ...ACCESS, ...requesting("1Gi"), ...spec },
  });
}

function volume(name: string, more: object) {
  const spec = { ...ACCESS, capacity: { storage: "1Gi" }, csi: { driver: DRIVER, volumeHandle: name }, ...more };
  return manifest("v1", "PersistentVolume", "", name, { spec });
}

export function growingClaims(context: FeatureContext): Arbitrary<ClusterPart> {
  const storageClassName = "growing";
  const versions = fc
    .constantFrom({}, { allowVolumeExpansion: false }, { allowVolumeExpansion: true }, { allowVolumeExpansion: true })
    .map((more) => storageClass(storageClassName, { provisioner: NO_PROVISIONER, ...more }));
  const growing = claim("growing", { storageClassName });
  const objects = versions.map((first) => [first, volume("growing", { storageClassName }), growing]);
  const request = fc
    .constantFrom("1024Mi", "1025Mi", "2Gi")
    .map((size) => command.patch(growing, { spec: requesting(size) }));
  return inRounds(context, { objects, change: changeOf(versions), request, count: 2 });
}

export function ingressClasses(context: FeatureContext): Arbitrary<ClusterPart> {
  const ingressClass = (name: string) =>
    weighted([3, "true"], [1, "false"]).map((isDefault) =>
      manifest("networking.k8s.io/v1", "IngressClass", "", name, {
        metadata: { annotations: { [DEFAULT_INGRESS_CLASS_ANNOTATION]: isDefault } },
        spec: { controller: "example.com/ingress" },
      }),
    );
  const spec = { defaultBackend: { service: { name: "web", port: { number: 80 } } } };
  const request = weighted<object>(
    [2, { spec }],
    [1, { spec: { ...spec, ingressClassName: "own" } }],
    [1, { spec, metadata: { annotations: { [INGRESS_CLASS_ANNOTATION]: "own" } } }],
  ).map((content) => command.create(manifest("networking.k8s.io/v1", "Ingress", "default", "tried", content)));
  return inRounds(context, { ...changing(["one", "two"].map(ingressClass)), request, count: 2 });
}

const SESSION = 1;

/**
 * The writes and watches of the controller that protects VolumeAttributesClasses from deletion, at which faults are
 * aimed.
 */
export const PROTECTION_WORK = {
  writes: [`update ${ATTRIBUTES_CLASSES}`],
  watches: [ATTRIBUTES_CLASSES, "persistentvolumes", "persistentvolumeclaims"],
};

/**
 * Generates VolumeAttributesClasses, each referenced by one field of a volume or a claim. The classes and the objects
 * that use them are deleted and recreated.
 */
export function attributesClasses(context: FeatureContext): Arbitrary<ClusterPart> {
  const classOf = (name: string) =>
    manifest(STORAGE, "VolumeAttributesClass", "", name, { driverName: DRIVER, parameters: { iops: "100" } });
  const ofVolume = volume("tuned", { storageClassName: "tuned", volumeAttributesClassName: "of-volume" });
  // No volume fits this claim, so it stays pending.
  const ofClaim = claim("tuned", { storageClassName: "", volumeAttributesClassName: "of-claim" });
  const status = (fields: object) =>
    command.patch(ofClaim, { status: fields }, { subresource: "status", dryRun: false });
  const modifying = { targetVolumeAttributesClassName: "of-status", status: "Pending" };
  const uses: Readonly<Record<string, readonly (readonly [begin: Command, end: Command])[]>> = {
    "of-volume": [[command.apply(ofVolume), command.delete(ofVolume)]],
    "of-claim": [[command.apply(ofClaim), command.delete(ofClaim)]],
    "of-status": [
      [status({ currentVolumeAttributesClassName: "of-status" }), status({ currentVolumeAttributesClassName: null })],
      [status({ modifyVolumeStatus: modifying }), status({ modifyVolumeStatus: null })],
    ],
  };
  const action: Arbitrary<Action> = fc
    .constantFrom(
      ...Object.entries(uses).flatMap(([name, pairs]) => pairs.map((pair) => [classOf(name), ...pair] as const)),
    )
    .chain(([one, begin, end]) =>
      weighted(
        [3, [begin, command.delete(one)]],
        [3, [end]],
        [1, [command.apply(one)]],
        [1, [command.patch(one, { metadata: { finalizers: null } }, { dryRun: false })]],
      ),
    )
    .map((commands) => (atMs) => commands.map((one) => ({ ...one, atMs, session: SESSION })));
  return timeline(context, SESSION, action, 12).map((workload) => ({
    objects: [...Object.keys(uses).map(classOf), ofVolume, ofClaim],
    system: { config: { apiServer: { disableAdmissionPlugins: [] } } },
    workload,
  }));
}
