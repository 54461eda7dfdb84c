/**
 * The validation rules for the volumes of a pod, and for their use by containers (kubernetes pkg/apis/core/validation:
 * ValidateVolumes, ValidateVolumeMounts).
 */

import { containersOf } from "../../cluster/containers.ts";
import { fieldOfFile, resourceReference } from "./environment.ts";
import {
  briefly,
  extended,
  list,
  object,
  prepared,
  type Rule,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import { claimSpec } from "./storage.ts";
import {
  between,
  dnsLabel,
  downwardPath,
  flag,
  main,
  needing,
  oneOf,
  quantity,
  relativePath,
  sizeOf,
  statedIn,
  text,
  unique,
} from "./values.ts";
import { hostPathType, inlineCsi, SHARED_SOURCES } from "./volume-sources.ts";

const mode = between(0, 0o777);
const someMode = briefly(mode, 0o1000);
const defaultMode = withDefault(someMode, 0o644);
const filePath = withRules(
  relativePath,
  rule("must not begin with ..", (path) => !path.startsWith(".."), "..a"),
);
const somePath = briefly(filePath, "..a");

const item = { key: "a", path: "a" };
const items = list(needing(item, { path: filePath, mode }));
const someItems = briefly(items, [{}]);
const downwardItem = { path: "a", fieldRef: fieldOfFile.sample };
const ofContainer = { ...resourceReference.sample, containerName: "a" };

const downwardItems = list(
  object(
    downwardItem,
    {
      path: required(somePath),
      mode: someMode,
      fieldRef: fieldOfFile,
      resourceFieldRef: briefly(
        withRules(
          resourceReference,
          rule("must name a container", (one) => Boolean(one.containerName)),
        ),
      ),
    },
    rule(
      "must have one source",
      (one) => statedIn(one, ["fieldRef", "resourceFieldRef"]) === 1,
      { resourceFieldRef: ofContainer },
      ...[ofContainer, resourceReference.sample, { ...ofContainer, resource: "a" }].map((resourceFieldRef) => ({
        fieldRef: null,
        resourceFieldRef,
      })),
    ),
  ),
);

const PROJECTIONS = {
  secret: needing({ name: "a" }, { items: someItems }),
  configMap: needing({ name: "a" }, { items: someItems }),
  downwardAPI: object({}, { items: briefly(downwardItems, [{ path: "a" }]) }),
  serviceAccountToken: needing(
    { path: "a" },
    { path: somePath, expirationSeconds: withDefault(between(600, 2 ** 32), 3600) },
  ),
};

function hasDistinctPaths(sources: readonly Value[]): boolean {
  const paths = sources
    .flatMap((one) => Object.values(one).flatMap(({ items = [] }: Value) => items))
    .map(({ path }) => path);
  return new Set(paths).size === paths.length;
}

const projecting = (source: string, path: string) => ({ [source]: { name: "a", items: [{ ...item, path }] } });

const projections = list(
  object(
    {},
    PROJECTIONS,
    rule("must have at most one source", (one) => sizeOf(one) <= 1, {
      secret: { name: "a" },
      configMap: { name: "a" },
    }),
  ),
  rule(
    "must not repeat a path",
    hasDistinctPaths,
    ...["a", "b"].flatMap((path) => [
      [projecting("secret", path), projecting("configMap", "a")],
      [projecting("configMap", path), { downwardAPI: { items: [downwardItem] } }],
    ]),
  ),
);

const claimTemplate = needing({ spec: claimSpec.sample }, { spec: briefly(claimSpec, { accessModes: null }) });

export const volume: Shape = prepared(
  needing(
    { name: "a" },
    {
      name: dnsLabel,
      ...SHARED_SOURCES,
      csi: inlineCsi,
      hostPath: needing({ path: "/a" }, { path: downwardPath, type: withDefault(hostPathType, "") }),
      emptyDir: object({}, { sizeLimit: briefly(quantity, "-1") }),
      gitRepo: needing({ repository: "a" }, { directory: relativePath }),
      // Only a template may leave the reference out.
      image: object(
        { reference: "a:1" },
        { reference: briefly(text("a")), pullPolicy: extended(oneOf("Never", "Always", "IfNotPresent")) },
      ),
      configMap: needing({ name: "a" }, { items, defaultMode }),
      secret: needing({ secretName: "a" }, { items: someItems, defaultMode }),
      persistentVolumeClaim: needing({ claimName: "a" }),
      ephemeral: needing({ volumeClaimTemplate: claimTemplate.sample }, { volumeClaimTemplate: claimTemplate }),
      downwardAPI: object({}, { items: downwardItems, defaultMode }),
      projected: object({}, { sources: projections, defaultMode }),
    },
    rule("must have one source", (one) => sizeOf(one) === 2, { emptyDir: {}, hostPath: { path: "/a" } }),
  ),
  (one) => (sizeOf(one) === 1 ? { ...one, emptyDir: {} } : one),
);

/** A sample volume mount. It mounts the volume `data`, which the sample pod has. */
export const mount = { name: "data", mountPath: "/data" };

export const mounts: Shape = list(
  needing(
    mount,
    {
      name: text("other"),
      subPath: relativePath,
      subPathExpr: briefly(relativePath, "/a"),
      readOnly: flag,
      mountPropagation: oneOf("None", "HostToContainer", "Bidirectional"),
      recursiveReadOnly: oneOf("Disabled", "IfPossible", "Enabled"),
    },
    rule("must have at most one subpath", (one) => !(one.subPath && one.subPathExpr), {
      subPath: "a",
      subPathExpr: "a",
    }),
    rule(
      "must be read-only and not propagate if it is recursively read-only",
      ({ recursiveReadOnly = "Disabled", readOnly, mountPropagation = "None" }) =>
        recursiveReadOnly === "Disabled" || (readOnly === true && mountPropagation === "None"),
      ...[null, "None", "HostToContainer"].map((mountPropagation) => ({
        recursiveReadOnly: "Enabled",
        readOnly: true,
        mountPropagation,
      })),
    ),
  ),
  unique("a path", ({ mountPath }) => mountPath, [mount, mount], [mount, { ...mount, mountPath: "/other" }]),
);

const device = { name: "disk", devicePath: "/disk" };
/**
 * The validation rules for a container's `volumeDevices`. A device needs a volume with a claim, so its test examples
 * are defined with those of the whole pod spec.
 */
export const devices: Shape = briefly(list(needing(device, { devicePath: downwardPath })));

const claimed = (name: string, claimName = "a") => ({ name, persistentVolumeClaim: { claimName } });
const using = (volumeDevices: readonly object[], volumeMounts: readonly object[] = [mount]) => ({
  volumes: [
    { name: "data" },
    claimed("disk"),
    { name: "own", ephemeral: { volumeClaimTemplate: claimTemplate.sample } },
  ],
  containers: [{ ...main, volumeDevices, volumeMounts }],
});

function hasOwnDevices({ volumeDevices = [], volumeMounts = [] }: Value): boolean {
  const all = [...volumeDevices, ...volumeMounts];
  const isShared = (one: Value, other: Value) =>
    one !== other && (one.name === other.name || one.devicePath === (other.devicePath ?? other.mountPath));
  return !volumeDevices.some((one: Value) => all.some((other) => isShared(one, other)));
}

const volumeOf = ({ volumes = [] }: Value, name: string): Value =>
  volumes.find((one: Value) => one.name === name) ?? {};
const devicesOf = (spec: Value): readonly Value[] =>
  containersOf(spec).flatMap((one: Value) => one.volumeDevices ?? []);

/** The rules for a pod's spec that relate its volumes to its containers. */
export const VOLUME_RULES: readonly Rule[] = [
  rule(
    "must not use the volume or path of a device twice in a container",
    (spec) => containersOf(spec).every(hasOwnDevices),
    ...[{}, { name: "own" }, { devicePath: "/b" }, { name: "own", devicePath: "/b" }].map((more) =>
      using([{ ...device }, { ...device, ...more }]),
    ),
    ...[{ name: "disk" }, { mountPath: "/disk" }].map((more) => using([device], [{ ...mount, ...more }])),
  ),
  rule(
    "must have a claim for each device",
    (spec) =>
      devicesOf(spec).every(({ name }) => statedIn(volumeOf(spec, name), ["persistentVolumeClaim", "ephemeral"]) > 0),
    ...[{ name: "data", devicePath: "/a" }, { name: "disk" }, { ...device, devicePath: "/a/../b" }].map((one) =>
      using([one], []),
    ),
  ),
  rule(
    "must have no devices if it has its own users",
    (spec) => spec.hostUsers !== false || devicesOf(spec).length === 0,
    {
      ...using([device]),
      hostUsers: false,
    },
  ),
  rule(
    "must have an emptyDir for each file of variables",
    (spec) =>
      containersOf(spec)
        .flatMap((one: Value) => one.env ?? [])
        .every(
          ({ valueFrom: { fileKeyRef } = {} }: Value) =>
            !fileKeyRef || "emptyDir" in volumeOf(spec, fileKeyRef.volumeName),
        ),
    {
      volumes: [claimed("data")],
      containers: [
        {
          name: "a",
          image: "a:1",
          env: [{ name: "A", valueFrom: { fileKeyRef: { volumeName: "data", path: "a", key: "A" } } }],
        },
      ],
    },
  ),
];
