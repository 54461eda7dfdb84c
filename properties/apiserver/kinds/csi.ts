/**
 * The validation and defaulting rules for the objects of CSI drivers (kubernetes pkg/apis/storage/validation,
 * v1/defaults.go).
 */

import { examplesOf } from "./evaluate.ts";
import { briefly, extended, type KindRules, list, object, required, rule, withDefault } from "./shape.ts";
import { accessModes } from "./storage.ts";
import {
  anything,
  between,
  count,
  eachOf,
  flag,
  immutable,
  long,
  manifest,
  needing,
  oneOf,
  qualifiedName,
  quantity,
  sizeOf,
  someSelector,
  statedIn,
  subdomain,
  text,
  unique,
  withSpec,
} from "./values.ts";
import { driverName, persistentCsi } from "./volume-sources.ts";

const apiVersion = "storage.k8s.io/v1";
const token = { audience: "a" };
const off = withDefault(flag, false);

const driverSpec = object(
  {},
  {
    attachRequired: withDefault({ ...flag, sample: false }, true),
    podInfoOnMount: off,
    storageCapacity: off,
    requiresRepublish: off,
    seLinuxMount: off,
    fsGroupPolicy: withDefault(oneOf("File", "None", "ReadWriteOnceWithFSType"), "ReadWriteOnceWithFSType"),
    volumeLifecycleModes: withDefault(list(oneOf("Ephemeral", "Persistent")), ["Persistent"]),
    nodeAllocatableUpdatePeriodSeconds: between(10),
    serviceAccountTokenInSecrets: flag,
    tokenRequests: list(
      object(token, { audience: { ...anything, sample: "a" }, expirationSeconds: between(600, 2 ** 32) }),
      unique("an audience", ({ audience = "" }) => audience, [token, token], [token, { audience: "b" }]),
    ),
  },
  rule(
    "must request tokens to say where they go",
    (spec) => spec.serviceAccountTokenInSecrets === undefined || sizeOf(spec.tokenRequests) > 0,
    {
      serviceAccountTokenInSecrets: true,
      tokenRequests: [token],
    },
  ),
);

const driver = { name: "a", nodeID: "a" };
const drivers = list(
  needing(driver, {
    name: briefly(driverName, "a/b"),
    nodeID: text(
      long(256),
      rule("must have at most 256 characters", ({ length }) => length <= 256, long(257)),
    ),
    allocatable: object({}, { count }),
    topologyKeys: list(qualifiedName, unique("a key", String, ["a", "a"], ["a", "b"])),
  }),
  unique("a name", ({ name }) => name, [driver, driver], [driver, { ...driver, name: "b" }]),
);

const inlineVolumeSpec = needing(
  { accessModes: accessModes.sample, csi: persistentCsi.sample },
  {
    accessModes: briefly(accessModes, []),
    csi: briefly(persistentCsi, { volumeHandle: null }),
    persistentVolumeReclaimPolicy: oneOf("Retain"),
    volumeMode: oneOf("Filesystem"),
  },
  rule(
    "must have nothing that only a PersistentVolume has",
    (spec) => statedIn(spec, ["claimRef", "capacity", "nodeAffinity", "storageClassName"]) === 0,
    ...eachOf({ claimRef: { name: "a" }, capacity: { storage: "1Gi" }, storageClassName: "a", mountOptions: ["a"] }),
  ),
);

const attachmentSource = object(
  { persistentVolumeName: "a" },
  { persistentVolumeName: subdomain, inlineVolumeSpec: briefly(inlineVolumeSpec) },
  rule(
    "must have one volume",
    (one) => !one.persistentVolumeName !== !one.inlineVolumeSpec,
    ...examplesOf(inlineVolumeSpec).map((one) => ({ persistentVolumeName: null, inlineVolumeSpec: one })),
  ),
);

export const CSI_KINDS: readonly KindRules[] = [
  {
    apiVersion,
    kind: "CSIDriver",
    shape: withSpec(subdomain, extended(driverSpec)),
    subject: {},
    changes: [
      immutable("spec.attachRequired", false, null),
      immutable("spec.volumeLifecycleModes", ["Ephemeral"]),
      rule(
        "may change its other fields",
        () => true,
        ...eachOf({ podInfoOnMount: true, fsGroupPolicy: "File" }).map((spec) => ({ spec })),
      ),
    ],
  },
  { apiVersion, kind: "CSINode", shape: withSpec(subdomain, extended(object({ drivers: [driver] }, { drivers }))) },
  {
    apiVersion,
    kind: "VolumeAttachment",
    shape: withSpec(
      subdomain,
      needing(
        { attacher: "a", nodeName: "a", source: attachmentSource.sample },
        { attacher: briefly(driverName, "a/b"), nodeName: subdomain, source: attachmentSource },
      ),
    ),
  },
  {
    apiVersion,
    kind: "CSIStorageCapacity",
    shape: manifest(
      subdomain,
      { storageClassName: "a" },
      { storageClassName: required(subdomain), nodeTopology: someSelector, capacity: briefly(quantity, "0", "-1") },
    ),
  },
];
