/**
 * The validation rules for PersistentVolumeClaims, PersistentVolumes and their classes (kubernetes
 * pkg/apis/core/validation, pkg/apis/storage/validation).
 */

import { quantityOf, same } from "../../cluster/objects.ts";
import { examplesOf } from "./evaluate.ts";
import { nodeSelector } from "./scheduling.ts";
import {
  briefly,
  extended,
  type KindRules,
  list,
  map,
  object,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  anything,
  downwardPath,
  immutable,
  isQualified,
  manifest,
  needing,
  notEmpty,
  oneOf,
  quantity,
  someSelector,
  subdomain,
  text,
  withSpec,
} from "./values.ts";
import { hostPathType, persistentCsi, SHARED_SOURCES } from "./volume-sources.ts";

export const accessModes = required(
  list(
    oneOf("ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"),
    notEmpty,
    rule(
      "must not have others beside ReadWriteOncePod",
      (modes) => modes.length === 1 || !modes.includes("ReadWriteOncePod"),
      ["ReadWriteOnce", "ReadWriteOncePod"],
      ["ReadWriteOnce", "ReadOnlyMany"],
    ),
  ),
);
const volumeMode = withDefault(oneOf("Block", "Filesystem"), "Filesystem");
const size = { storage: "1Gi" };
const storage = (amount: Shape) => required(object(size, { storage: required(amount) }));
const requests = storage(
  withRules(
    briefly(quantity, "0", "-1"),
    rule("must be positive", (value) => quantityOf(value) > 0),
  ),
);

const dataSource = needing(
  { kind: "PersistentVolumeClaim", name: "a" },
  { apiGroup: subdomain },
  rule(
    "must be a claim, or have a group",
    ({ kind, apiGroup }) => kind === "PersistentVolumeClaim" || Boolean(apiGroup),
    { kind: "A" },
    { kind: "A", apiGroup: "a" },
  ),
);

export const claimSpec: Shape = object(
  { accessModes: ["ReadWriteOnce"], resources: { requests: size } },
  {
    accessModes,
    volumeMode,
    selector: someSelector,
    storageClassName: extended(subdomain),
    volumeName: anything,
    volumeAttributesClassName: subdomain,
    dataSource: extended(briefly(dataSource, { name: null })),
    dataSourceRef: extended(dataSource),
    resources: required(object({ requests: size }, { requests })),
  },
  rule(
    "must not have two different data sources",
    ({ dataSource, dataSourceRef }) => !dataSource || !dataSourceRef || same(dataSource, dataSourceRef),
    ...[{}, { name: "b" }, { apiGroup: "a" }].map((more) => ({
      dataSource: dataSource.sample,
      dataSourceRef: { ...dataSource.sample, ...more },
    })),
  ),
);

/** Returns the spec of a claim without the fields that an update may change. */
function fixedPartOf(spec: Value, old: Value): object {
  return {
    ...spec,
    ...(!old.spec.volumeName && { volumeName: undefined }),
    ...(old.spec.storageClassName === undefined && { storageClassName: undefined }),
    ...(old.status?.phase === "Bound" && { resources: { ...spec.resources, requests: undefined } }),
  };
}

const amountOf = ({ spec }: Value) => spec.resources.requests.storage;
const sized = (storage: string) => ({ spec: { resources: { requests: { storage } } } });

export const CLAIM: KindRules = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  shape: withSpec(subdomain, claimSpec),
  subject: { spec: { storageClassName: "unused" } },
  changes: [
    rule(
      "must change nothing in its spec but an empty volume or class, and once it is bound its size",
      ({ spec }, old) => same(fixedPartOf(spec, old), fixedPartOf(old.spec, old)),
      ...[{ volumeName: "a" }, { storageClassName: "a" }, { storageClassName: null }, { volumeMode: "Block" }].map(
        (spec) => ({ spec }),
      ),
      sized("9Gi"),
    ),
    rule(
      "must not request less than it has",
      (claim, old) =>
        amountOf(claim) === amountOf(old) ||
        quantityOf(amountOf(claim)) >= quantityOf(old.status?.capacity?.storage ?? amountOf(old)),
      sized("1Mi"),
    ),
  ],
};

const path = object({ path: "/a" }, { path: required(downwardPath) });
/**
 * The volume sources of a PersistentVolume, each with its validation rules. Sources that pods can also use get their
 * boundary values tested on pods.
 */
const SOURCES = Object.entries({ ...SHARED_SOURCES, csi: persistentCsi });
const onAnyNode = { required: nodeSelector.sample };

const VOLUME_FIELDS = {
  accessModes: briefly(accessModes, []),
  capacity: storage(briefly(quantity, "-1")),
  volumeMode,
  persistentVolumeReclaimPolicy: withDefault(oneOf("Delete", "Recycle", "Retain"), "Retain"),
  storageClassName: subdomain,
  nodeAffinity: object(onAnyNode, { required: required(briefly(nodeSelector, { nodeSelectorTerms: [] })) }),
  claimRef: anything,
  mountOptions: anything,
  volumeAttributesClassName: anything,
};
const sourcesOf = (spec: Value) => Object.entries(spec).filter(([name]) => !(name in VOLUME_FIELDS));

export const VOLUME: KindRules = {
  apiVersion: "v1",
  kind: "PersistentVolume",
  shape: withSpec(
    subdomain,
    object(
      { accessModes: ["ReadWriteOnce"], capacity: size, hostPath: path.sample },
      {
        ...VOLUME_FIELDS,
        ...Object.fromEntries(SOURCES.map(([name, source]) => [name, { ...briefly(source), sample: undefined }])),
        hostPath: briefly(
          needing(path.sample, { path: downwardPath, type: extended(hostPathType) }),
          { path: "/a/../b" },
          { type: "Other" },
        ),
        local: briefly(path),
      },
      rule(
        "may have any source",
        () => true,
        ...SOURCES.flatMap(([name, source]) =>
          (name === "csi" ? examplesOf(source) : [source.sample, {}]).map((one) => ({ hostPath: null, [name]: one })),
        ),
      ),
      rule(
        "must not recycle the root of a host",
        (spec) => spec.persistentVolumeReclaimPolicy !== "Recycle" || spec.hostPath?.path !== "/",
        ...["Recycle", "Delete"].map((persistentVolumeReclaimPolicy) => ({
          persistentVolumeReclaimPolicy,
          hostPath: { path: "/" },
        })),
      ),
      rule("must have one source", (spec) => sourcesOf(spec).length === 1, {
        local: path.sample,
        nodeAffinity: onAnyNode,
      }),
      rule(
        "must have a node affinity if it is local",
        ({ local, nodeAffinity }) => local === undefined || nodeAffinity !== undefined,
        ...[path.sample, {}, { path: "/a/../b" }].map((local) => ({ hostPath: null, local, nodeAffinity: onAnyNode })),
        { hostPath: null, local: path.sample },
      ),
    ),
  ),
  subject: { spec: { storageClassName: "unclaimed", nodeAffinity: onAnyNode } },
  changes: [
    rule("must keep its source", ({ spec }, old) => same(sourcesOf(spec), sourcesOf(old.spec)), {
      spec: { hostPath: { path: "/b" } },
    }),
    immutable("spec.volumeMode", "Block"),
    rule(
      "must keep its node affinity",
      ({ spec }, old) => old.spec.nodeAffinity === undefined || same(spec.nodeAffinity, old.spec.nodeAffinity),
      { spec: { nodeAffinity: null } },
      { spec: { capacity: { storage: "2Gi" } } },
    ),
  ],
};

export const STORAGE_CLASS: KindRules = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  shape: manifest(
    subdomain,
    { provisioner: "Example.com/a" },
    {
      provisioner: required(
        text(
          "a",
          rule("must be a qualified name", (name) => isQualified(name.toLowerCase()), "a b"),
        ),
      ),
      parameters: map(
        text(
          "a",
          rule("must not be empty", (key) => key !== "", ""),
        ),
        text("b"),
      ),
      reclaimPolicy: withDefault(oneOf("Retain", "Delete"), "Delete"),
      volumeBindingMode: withDefault(oneOf("WaitForFirstConsumer", "Immediate"), "Immediate"),
    },
  ),
  subject: {},
  changes: [
    immutable("parameters", { a: "b" }),
    immutable("provisioner", "b"),
    immutable("reclaimPolicy", "Retain", null),
    immutable("volumeBindingMode", "WaitForFirstConsumer"),
  ],
};
