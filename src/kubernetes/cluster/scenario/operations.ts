import * as Schema from "effect/Schema";
import { PointSchema } from "../../../engine/harness/suite/scenario.ts";
import { described, integer, Milliseconds, withDefault } from "../../../engine/harness/suite/schema.ts";
import { optional } from "../../../engine/simulator/schema.ts";
import { ManifestSchema, type ManifestSpec, manifestFields, TaintEffect } from "./schema.ts";

const common = {
  atMs: withDefault(Milliseconds, 0, "When the command is given, in milliseconds."),
  on: Schema.optionalKey(PointSchema),
  session: withDefault(integer(0, 99), 0, "The terminal of the person. Commands of one session run one after another."),
};
const RESOURCE = "The plural name of the resource, such as deployments.";
const named = {
  ...common,
  resource: described(Schema.String, `${RESOURCE} \`*2\` means the third of those that have objects in the namespace.`),
  namespace: withDefault(Schema.String, "default"),
  name: described(
    Schema.String,
    "The name of the object. `web-*` means the first one whose name begins with `web-`, and `web-*2` the third.",
  ),
};
const onNode = { ...common, node: described(Schema.String, "The name of the node, such as node-1.") };
const as = optional(
  Schema.NonEmptyString,
  "The user to impersonate. RBAC then decides the request; only the default admission plugins prevent an escalation.",
);

const values = described(
  Schema.Record(Schema.String, Schema.NullOr(Schema.String)),
  "Labels or annotations by name; null removes one.",
);

/**
 * Returns the schema of one kind of operation.
 *
 * @param description the kubectl command that the operation stands for
 */
function command<const Kind extends string, Fields extends Schema.Struct.Fields>(
  kind: Kind,
  fields: Fields,
  description: string,
) {
  return described(Schema.Struct({ kind: Schema.Literal(kind), ...fields }), description);
}

/** The commands that a person gives kubectl. */
export const OperationSchema = Schema.Union([
  command("apply", { ...common, ...manifestFields }, "kubectl apply"),
  command(
    "create",
    {
      ...common,
      ...manifestFields,
      dryRun: optional(Schema.Boolean, "Whether the server only checks the objects."),
      as,
    },
    "kubectl create",
  ),
  command("replace", { ...common, object: ManifestSchema }, "kubectl replace"),
  command("scale", { ...named, replicas: integer(0, 100_000) }, "kubectl scale"),
  command(
    "setImage",
    {
      ...named,
      container: withDefault(Schema.String, "*", "The name of the container; `*` means all."),
      image: Schema.String,
    },
    "kubectl set image",
  ),
  command(
    "rolloutUndo",
    { ...named, toRevision: withDefault(integer(0, 1_000_000), 0, "The revision to return to; 0: the previous one.") },
    "kubectl rollout undo",
  ),
  command("rolloutRestart", named, "kubectl rollout restart"),
  command(
    "rolloutPause",
    { ...named, paused: withDefault(Schema.Boolean, true, "false: kubectl rollout resume.") },
    "kubectl rollout pause",
  ),
  command(
    "delete",
    {
      ...named,
      propagation: Schema.optionalKey(Schema.Literals(["Orphan", "Background", "Foreground"])),
      gracePeriodSeconds: Schema.optionalKey(integer(-1, 1_000_000)),
      wait: withDefault(Schema.Boolean, true, "Whether the command waits until the object is gone."),
    },
    "kubectl delete",
  ),
  command("cordon", onNode, "kubectl cordon"),
  command("uncordon", onNode, "kubectl uncordon"),
  command(
    "drain",
    {
      ...onNode,
      gracePeriodSeconds: withDefault(
        integer(-1, 1_000_000),
        -1,
        "The grace period of all pods; -1: each pod has its own.",
      ),
      timeoutMs: withDefault(Milliseconds, 0, "When to give up, in milliseconds; 0: never."),
    },
    "kubectl drain",
  ),
  command(
    "taint",
    {
      ...onNode,
      key: Schema.String,
      value: withDefault(Schema.String, ""),
      effect: withDefault(TaintEffect, "NoSchedule"),
      remove: withDefault(Schema.Boolean, false, "Whether to remove the taint."),
    },
    "kubectl taint nodes",
  ),
  command("label", { ...named, values }, "kubectl label"),
  command("annotate", { ...named, values }, "kubectl annotate"),
  command(
    "patch",
    {
      ...named,
      type: withDefault(Schema.Literals(["merge", "strategic"]), "strategic"),
      patch: ManifestSchema,
      subresource: Schema.optionalKey(Schema.Literals(["status", "scale", "resize", "approval"])),
      dryRun: optional(Schema.Boolean, "Whether the server only checks the patch."),
      as,
    },
    "kubectl patch",
  ),
  command(
    "rewrite",
    {
      ...named,
      count: withDefault(integer(1, 1000), 1, "How often."),
      everyMs: withDefault(Milliseconds, 100, "The time between two writes, in milliseconds."),
    },
    "Reads the object and writes it back, so that other writers get conflicts.",
  ),
  command(
    "get",
    {
      ...common,
      resource: described(Schema.String, RESOURCE),
      namespace: withDefault(Schema.String, "default", "Empty: all namespaces."),
      labelSelector: withDefault(Schema.String, ""),
      fieldSelector: withDefault(Schema.String, ""),
      chunkSize: withDefault(integer(0, 1_000_000), 500, "How many objects a page has; 0: all."),
    },
    "kubectl get, for all objects that match the selectors",
  ),
  command(
    "raw",
    {
      ...named,
      verb: Schema.Literals(["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"]),
      name: Schema.optionalKey(named.name),
      subresource: Schema.optionalKey(
        Schema.Literals(["status", "scale", "eviction", "binding", "resize", "finalize"]),
      ),
      labelSelector: Schema.optionalKey(Schema.String),
      fieldSelector: Schema.optionalKey(Schema.String),
      resourceVersion: optional(
        Schema.String,
        "Of a read. `versionOf/pods/default/web` means the present version of that object.",
      ),
      resourceVersionMatch: Schema.optionalKey(Schema.Literals(["Exact", "NotOlderThan"])),
      limit: Schema.optionalKey(integer(0, 1_000_000)),
      allowWatchBookmarks: Schema.optionalKey(Schema.Boolean),
      sendInitialEvents: Schema.optionalKey(Schema.Boolean),
      timeoutSeconds: Schema.optionalKey(integer(0, 1_000_000)),
      object: optional(ManifestSchema, "The body of a create or an update."),
      type: Schema.optionalKey(Schema.Literals(["merge", "strategic", "json", "apply"])),
      patch: Schema.optionalKey(Schema.Union([ManifestSchema, Schema.Array(ManifestSchema)])),
      options: optional(ManifestSchema, "The DeleteOptions of a deletion."),
      dryRun: Schema.optionalKey(Schema.Boolean),
      fieldManager: Schema.optionalKey(Schema.NonEmptyString),
      fieldValidation: Schema.optionalKey(Schema.Literals(["Ignore", "Warn", "Strict"])),
      force: Schema.optionalKey(Schema.Boolean),
    },
    "One request of the API, with the parameters of its verb. A watch runs in the background.",
  ),
]);

export type ClusterOperation = typeof OperationSchema.Type;

/** The objects that an operation creates or applies. A dry run has none. */
export function objectsStoredBy(operation: ClusterOperation): readonly ManifestSpec[] {
  return "objects" in operation && !(operation.kind === "create" && operation.dryRun) ? operation.objects : [];
}
