/**
 * The validation rules for volume sources (kubernetes pkg/apis/core/validation: validateVolumeSource,
 * ValidatePersistentVolumeSpec).
 */

import { briefly, extended, list, map, object, rule, type Shape } from "./shape.ts";
import {
  anything,
  between,
  dnsLabel,
  flag,
  isSubdomain,
  long,
  needing,
  oneOf,
  sizeOf,
  subdomain,
  text,
} from "./values.ts";

const byte = between(0, 255);
const secretRef = needing({ name: "a" });
/**
 * The shape of a volume source field that may or may not get a default. The model sets these defaults only for requests
 * over HTTP, so the rules accept any value.
 */
const defaulted = extended(anything);

const TARGET = "iqn.2001-04.com.example:a";
const isIscsiName = (name: string) =>
  /^(iqn\.\d{4}-\d{2}\.[-.a-zA-Z\d]+:[^,;*&$|\s]+|eui.[a-zA-Z\d]{16}|naa.[a-zA-Z\d]{32})$/.test(name);
const iscsiName = text(
  TARGET,
  rule(
    "must be an iSCSI name",
    isIscsiName,
    "a",
    "iqn.a",
    ...["eui", "naa"].flatMap((form) => [16, 32].map((length) => `${form}.${long(length)}`)),
  ),
);

export const driverName: Shape = text(
  "Example.com",
  rule(
    "must be the name of a driver",
    (name) => name.length <= 63 && isSubdomain(name.toLowerCase()),
    "a/b",
    long(63),
    long(64),
  ),
);

const isUnreserved = (key: string) => !/(^|\.)(kubernetes|k8s)\.io$/i.test(key.split("/")[0]!);
const arePorts = (all: string) => all.split(",").every((one) => /^(\[.*\]|[^:]*):[^:]*$/.test(one));

export const hostPathType: Shape = oneOf(
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
  "CharDevice",
  "BlockDevice",
);

/** The sources that both a pod and a PersistentVolume can have, with the same rules. */
export const SHARED_SOURCES: Readonly<Record<string, Shape>> = {
  nfs: needing(
    { server: "a", path: "/a" },
    {
      path: text(
        "/a",
        rule("must be absolute", (path) => path.startsWith("/"), "a"),
      ),
    },
  ),
  iscsi: needing(
    { targetPortal: "a", iqn: TARGET },
    {
      iqn: iscsiName,
      initiatorName: briefly(iscsiName, "a"),
      lun: extended(byte),
      iscsiInterface: defaulted,
      chapAuthDiscovery: flag,
      chapAuthSession: flag,
      secretRef: briefly(secretRef),
    },
    rule(
      "must have a secret for CHAP",
      (one) => one.secretRef !== undefined || !(one.chapAuthDiscovery || one.chapAuthSession),
      {
        chapAuthSession: true,
        secretRef: secretRef.sample,
      },
    ),
  ),
  fc: object(
    { targetWWNs: ["a"], lun: 0 },
    { targetWWNs: list(text("a")), wwids: list(text("a")), lun: { ...byte, rules: [] } },
    rule(
      "must have either WWIDs, or targets and a LUN up to 255",
      ({ targetWWNs, wwids, lun }) =>
        sizeOf(targetWWNs) > 0 ? sizeOf(wwids) === 0 && lun >= 0 && lun <= 255 : sizeOf(wwids) > 0,
      { targetWWNs: null, lun: null, wwids: ["a"] },
      ...[-1, 255, 256].map((lun) => ({ lun })),
    ),
  ),
  gcePersistentDisk: needing({ pdName: "a" }, { partition: briefly({ ...byte, sample: 255 }, -1, 256) }),
  awsElasticBlockStore: needing({ volumeID: "a" }, { partition: briefly({ ...byte, sample: 255 }, -1, 256) }),
  glusterfs: needing({ endpoints: "a", path: "a" }),
  rbd: needing({ monitors: ["a"], image: "a" }, { pool: defaulted, user: defaulted, keyring: defaulted }),
  cephfs: needing({ monitors: ["a"] }),
  cinder: needing({ volumeID: "a" }),
  azureFile: needing({ secretName: "a", shareName: "a" }),
  azureDisk: needing(
    { diskName: "a", diskURI: "https://a.example" },
    {
      cachingMode: extended(oneOf("None", "ReadOnly", "ReadWrite")),
      kind: extended(oneOf("Dedicated", "Shared", "Managed")),
      fsType: defaulted,
      readOnly: defaulted,
    },
    rule(
      "must have a URI of its kind",
      ({ kind, diskURI }) => diskURI.startsWith(kind === "Managed" ? "/subscriptions/" : "https://"),
      ...["Managed", "Shared"].map((kind) => ({ kind, diskURI: "/subscriptions/a" })),
    ),
  ),
  vsphereVolume: needing({ volumePath: "a" }),
  photonPersistentDisk: needing({ pdID: "a" }),
  portworxVolume: needing({ volumeID: "a" }),
  scaleIO: needing({ gateway: "a", system: "a", volumeName: "a" }, { storageMode: defaulted, fsType: defaulted }),
  storageos: needing({ volumeName: "a" }, { volumeName: dnsLabel, volumeNamespace: dnsLabel }),
  quobyte: needing(
    { registry: "a:1", volume: "a" },
    {
      registry: text("a:1,b:2", rule("must list hosts with ports", arePorts, "a:1,b")),
      tenant: text(
        long(64),
        rule("must have at most 64 characters", ({ length }) => length <= 64, long(65)),
      ),
    },
  ),
  flocker: object(
    { datasetName: "a" },
    {
      datasetName: text(
        "a",
        rule("must not contain /", (name) => !name.includes("/"), "a/b"),
      ),
      datasetUUID: text("a"),
    },
    rule("must have either a name or a UUID", (one) => !one.datasetName !== !one.datasetUUID, {
      datasetName: null,
      datasetUUID: "a",
    }),
  ),
  flexVolume: needing(
    { driver: "a" },
    {
      options: map(
        text("ak8s.io/a", rule("must not be reserved", isUnreserved, "K8s.io/a", "a.kubernetes.io")),
        text("a"),
      ),
    },
  ),
};

export const inlineCsi: Shape = needing(
  { driver: "a" },
  { driver: driverName, nodePublishSecretRef: needing({ name: "a" }, { name: subdomain }) },
);

const placedSecret = needing({ name: "a", namespace: "a" }, { name: subdomain, namespace: dnsLabel });

export const persistentCsi: Shape = needing(
  { driver: "a", volumeHandle: "a" },
  {
    controllerPublishSecretRef: placedSecret,
    ...Object.fromEntries(
      ["controllerExpand", "nodePublish", "nodeExpand"].map((use) => [
        `${use}SecretRef`,
        briefly(placedSecret, { name: null }),
      ]),
    ),
  },
);
