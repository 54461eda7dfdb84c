import * as Schema from "effect/Schema";
import { described, integer, numberIn, withDefault } from "../../../engine/harness/suite/schema.ts";
import { FaultSchema } from "../../../engine/simulator/fault-kinds.ts";
import { optional } from "../../../engine/simulator/schema.ts";
import { API_FAULTS } from "../../cluster/api-faults/schema.ts";
import { CLUSTER_FAULTS } from "../../cluster/driver/faults.ts";

const Seconds = numberIn(0, 1e9);
const ANY = "Named as in kubectl. Left out: any.";

const NAMED_FAULTS = Object.fromEntries(
  Object.entries(CLUSTER_FAULTS).map(([kind, { schema }]) => [kind, Schema.optionalKey(schema)]),
) as {
  readonly [Kind in keyof typeof CLUSTER_FAULTS]: Schema.optionalKey<(typeof CLUSTER_FAULTS)[Kind]["schema"]>;
};

const WatchLag = Schema.Struct({
  seconds: described(Seconds, "How much later clients outside learn of changes."),
  resource: optional(Schema.String, `Only watches of this resource. ${ANY}`),
});

const Conflicts = Schema.Struct({
  resource: optional(Schema.String, `The resource that clients update. ${ANY}`),
  times: withDefault(integer(1, 1e6), 1, "How many writes get a conflict."),
});

/** The spec of a Fault object: one kind of fault. */
export const FaultSpec = Schema.Struct({
  ...NAMED_FAULTS,
  apiServerCrash: optional(
    Schema.Struct({
      during: withDefault(
        Schema.Literals(["create", "update", "patch", "delete", "any"]),
        "any",
        "The kind of write that it happens during. Only writes of clients count.",
      ),
      resource: optional(Schema.String, `The resource that is written, such as pods. ${ANY}`),
      written: withDefault(
        Schema.Boolean,
        true,
        "Whether the write still reaches the store. In both cases, the client gets no answer.",
      ),
      times: withDefault(integer(1, 1e6), 1, "How many such writes it happens during."),
      restartSeconds: withDefault(Seconds, 2, "After how long the API server starts again."),
    }),
    "The API server ends in the middle of a request.",
  ),
  watchLag: optional(WatchLag, "Watches of clients lag behind."),
  laggingCache: optional(WatchLag, "Another name for `watchLag`."),
  conflicts: optional(
    Conflicts,
    "Somebody else changes an object just before a client writes it with a resourceVersion.",
  ),
  conflict: optional(Conflicts, "Another name for `conflicts`."),
  staleApiServer: Schema.optionalKey(API_FAULTS.staleApiServer),
  watchGap: Schema.optionalKey(API_FAULTS.watchGap),
  simulated: optional(FaultSchema, "Any fault of seatrial's scenarios; seatrial list shows the kinds."),
  seconds: optional(Seconds, "How long it lasts, by the clock of the cluster. Left out: until the Fault is deleted."),
});

/** The spec of a Clock object: one change of how time passes. */
export const ClockSpec = Schema.Struct({
  paused: optional(Schema.Literal(true), "Time stands still, except for requests."),
  speed: optional(numberIn(0.001, 1000), "How many times as fast as real time passes."),
  pass: optional(
    Schema.Struct({
      seconds: described(Seconds, "How much time passes at once; with `until`, the most."),
      until: optional(
        Schema.Struct({
          resource: described(Schema.String, "Named as in kubectl, such as deployments."),
          namespace: withDefault(Schema.String, "default"),
          name: Schema.String,
          condition: described(Schema.String, "A condition in the status of the object, such as Available."),
        }),
        "Stops when an object has a condition.",
      ),
    }),
    "Lets time pass at once.",
  ),
});

export type FaultSpec = typeof FaultSpec.Type;
export type ClockSpec = typeof ClockSpec.Type;
