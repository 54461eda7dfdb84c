import * as Schema from "effect/Schema";
import { described, integer, numberIn, withDefault } from "../../../harness/schema.ts";
import { FaultSchema } from "../../../simulator/fault-kinds.ts";

const Seconds = numberIn(0, 1e9);
const Names = Schema.Array(Schema.String).check(Schema.isMinLength(1));
const ANY = "Left out: any.";
const optional = Schema.optionalKey;

/** What a Fault asks for: one kind of trouble. */
export const FaultSpec = Schema.Struct({
  nodeLost: optional(described(Schema.Struct({ node: Schema.String }), "The power of a node fails.")),
  zoneLost: optional(described(Schema.Struct({ zone: Schema.String }), "The power of all nodes of a zone fails.")),
  cut: optional(
    described(
      Schema.Struct({
        between: described(Names, "Nodes, processes such as api-1, control-plane, or clients: everybody outside."),
        and: described(Names, "The other side, named in the same way."),
      }),
      "Two sides do not reach each other.",
    ),
  ),
  apiServerCrash: optional(
    described(
      Schema.Struct({
        during: withDefault(
          Schema.Literals(["create", "update", "patch", "delete", "any"]),
          "any",
          "The kind of write that it happens during. Only writes of clients count.",
        ),
        resource: optional(described(Schema.String, `The resource that is written, such as pods. ${ANY}`)),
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
  ),
  watchLag: optional(
    described(
      Schema.Struct({
        seconds: described(Seconds, "How much later clients outside learn of changes."),
        resource: optional(described(Schema.String, `Only watches of this resource. ${ANY}`)),
      }),
      "Watches of clients lag behind.",
    ),
  ),
  conflicts: optional(
    described(
      Schema.Struct({
        resource: optional(described(Schema.String, `The resource that clients update. ${ANY}`)),
        times: withDefault(integer(1, 1e6), 1, "How many updates get a conflict."),
      }),
      "Somebody else changes an object just before a client updates it.",
    ),
  ),
  slowDisk: optional(
    described(
      Schema.Struct({ milliseconds: described(numberIn(0, 3_600_000), "How much longer each fsync takes.") }),
      "The disks of etcd are slow.",
    ),
  ),
  simulated: optional(described(FaultSchema, "Any fault of seatrial's scenarios; seatrial list shows the kinds.")),
  seconds: optional(
    described(Seconds, "How long it lasts, by the clock of the cluster. Left out: until the Fault is deleted."),
  ),
});

/** What a Clock asks for: one change of how time passes. */
export const ClockSpec = Schema.Struct({
  paused: optional(described(Schema.Literal(true), "Time stands still, except for requests.")),
  speed: optional(described(numberIn(0.001, 1000), "How many times as fast as real time passes.")),
  pass: optional(
    described(
      Schema.Struct({
        seconds: described(Seconds, "How much time passes at once; with `until`, the most."),
        until: optional(
          described(
            Schema.Struct({
              resource: described(Schema.String, "Such as deployments, or widgets.example.com."),
              namespace: withDefault(Schema.String, "default"),
              name: Schema.String,
              condition: described(Schema.String, "A condition in the status of the object, such as Available."),
            }),
            "Stops when an object has a condition.",
          ),
        ),
      }),
      "Lets time pass at once.",
    ),
  ),
});

export type FaultSpec = typeof FaultSpec.Type;
export type ClockSpec = typeof ClockSpec.Type;
