import * as Schema from "effect/Schema";
import { decode, described, integer, Milliseconds, withDefault } from "../../../engine/harness/suite/schema.ts";
import { optional } from "../../../engine/simulator/schema.ts";
import { SettingsSchema } from "./settings.ts";

/** An object as in a manifest. The simulated API server checks its content. */
export const ManifestSchema = Schema.Record(Schema.String, Schema.Unknown);
export const manifestFields = {
  objects: withDefault(Schema.Array(ManifestSchema), [], "Objects as in a manifest."),
  manifests: withDefault(
    Schema.Array(Schema.String),
    [],
    "Manifest files or directories, relative to the scenario file. Their objects follow those in `objects`.",
  ),
};

const duration = (ms: number, description: string) => withDefault(Milliseconds, ms, description);
const flag = (description: string) => withDefault(Schema.Boolean, false, description);

const ImageSchema = described(
  Schema.Struct({
    image: described(
      Schema.String,
      "An image, or the beginning of its name followed by `*`. The first match in the list counts.",
    ),
    startsAfterMs: duration(0, "Until then, startup and liveness probes fail, in milliseconds after the start."),
    readyAfterMs: duration(0, "Until then, readiness probes fail, in milliseconds after the start."),
    exitsAfterMs: duration(0, "When it exits by itself, in milliseconds after the start; 0: never."),
    exitCode: withDefault(integer(0, 255), 0, "The exit code when it exits by itself."),
    exitsTimes: withDefault(integer(0, 1000), 0, "In how many of its first starts it exits by itself; 0: in all."),
    hangsAfterMs: duration(0, "From then on, probes get no answer, in milliseconds after the start; 0: never."),
    ignoresSigterm: flag("Whether it only stops when it is killed."),
    stopsAfterMs: duration(100, "How long it takes to stop after SIGTERM, in milliseconds."),
    stopsWithError: flag("Whether it exits with an error after SIGTERM."),
    closesOnSigterm: flag("Whether it refuses new connections after SIGTERM."),
    closesAfterMs: optional(
      Milliseconds,
      "With `closesOnSigterm`, how long after SIGTERM it still accepts them, in milliseconds.",
    ),
    postStartMs: duration(0, "How long its postStart hook takes, in milliseconds; 0: as long as the command sleeps."),
    preStopMs: duration(0, "How long its preStop hook takes, in milliseconds; 0: as long as the command sleeps."),
    commandsFail: flag("Whether the commands of hooks fail, because the image does not have them."),
    memoryMi: withDefault(integer(0, 1_000_000), 32, "The memory that it uses, in MiB."),
    pullMs: duration(500, "How long the image takes to pull, in milliseconds."),
    pullFails: flag("Whether the image cannot be pulled."),
    createStalls: withDefault(
      integer(0, 1000),
      0,
      "How many of the first attempts to create its container never return.",
    ),
  }),
  "How the program in an image behaves.",
);

const RuntimeSchema = Schema.Literals(["docker", "containerd", "rkt"]);

const Cpu = described(Schema.Union([Schema.String, Schema.Finite]), "CPU as a quantity, such as 4 or 500m.");
const Memory = described(Schema.String, "Memory as a quantity, such as 8Gi.");
const PodCount = described(integer(0, 100_000), "The maximum number of pods.");

const nodeFields = {
  cpu: withDefault(Cpu, "4"),
  memory: withDefault(Memory, "8Gi"),
  pods: withDefault(PodCount, 110),
};

export const TaintEffect = Schema.Literals(["NoSchedule", "PreferNoSchedule", "NoExecute"]);
const TaintSchema = Schema.Struct({
  key: Schema.String,
  value: Schema.optionalKey(Schema.String),
  effect: TaintEffect,
});

const NodeSchema = Schema.Struct({
  name: described(Schema.String, "The name of the node, such as node-1."),
  cpu: Schema.optionalKey(Cpu),
  memory: Schema.optionalKey(Memory),
  pods: Schema.optionalKey(PodCount),
  zone: optional(Schema.String, "The value of both the current and the beta zone label."),
  runtime: Schema.optionalKey(RuntimeSchema),
  labels: optional(
    Schema.Record(Schema.String, Schema.String),
    "Labels that add to or replace the default ones, which include the beta labels of the zone and the region.",
  ),
  resources: optional(
    Schema.Record(Schema.String, Schema.Union([Schema.String, Schema.Finite])),
    "Extended resources, such as `example.com/gpu: 1`.",
  ),
  taints: optional(Schema.Array(TaintSchema), "The taints with which the node registers."),
});

/**
 * A cluster. Each master (`master-1`, …) has an API server, a controller manager and a scheduler (`api-1`,
 * `controller-manager-1`, `scheduler-1`). The members of the store (`m1`, …) run on the masters or on hosts of their
 * own (`etcd-1`, …). Each node (`node-1`, …) has a kubelet and a container runtime (`kubelet-1`, `runtime-1`). A person
 * uses `kubectl` on the host `admin`.
 */
export const SystemSchema = Schema.Struct({
  masters: withDefault(
    integer(1, 5),
    1,
    "The number of masters: master-1 with api-1, controller-manager-1 and scheduler-1, and so on.",
  ),
  nodes: withDefault(integer(0, 1000), 3, "The number of nodes: node-1 with kubelet-1 and runtime-1, and so on."),
  nodeNames: withDefault(Schema.Array(Schema.String), [], "Names of the first nodes, in place of node-1, …"),
  etcd: withDefault(
    Schema.Literals(["stacked", "external"]),
    "stacked",
    "Whether the members of the store (m1, …) run on the masters, or on hosts of their own (etcd-1, …).",
  ),
  etcdMembers: withDefault(integer(0, 5), 0, "The number of members of an external store; 0: one per master."),
  zones: withDefault(integer(1, 10), 1, "The number of zones (zone-1, …). Nodes are assigned to them in turn."),
  runtime: withDefault(RuntimeSchema, "docker", "The container runtime of the nodes."),
  kubernetesVersion: optional(
    Schema.String,
    "The version that nodes report, such as v1.36.3. Left out: they report none.",
  ),
  liveRestore: flag("For docker: whether containers keep running while the daemon restarts."),
  node: withDefault(Schema.Struct(nodeFields), {}, "The capacity of the nodes."),
  nodeOverrides: withDefault(Schema.Array(NodeSchema), [], "Nodes that differ from the others."),
  images: withDefault(Schema.Array(ImageSchema), [], "How the programs in images behave."),
  config: withDefault(SettingsSchema, {}, "The configuration of the components."),
  ...manifestFields,
});

export type ClusterSpec = typeof SystemSchema.Type;
export type ImageSpec = typeof ImageSchema.Type;
export type ManifestSpec = Readonly<Record<string, unknown>>;

/** Adds defaults to `parts`. Throws if a field does not fit the schema. */
export function clusterWith(parts: object): ClusterSpec {
  return decode(SystemSchema, parts, "a cluster");
}
