import * as Schema from "effect/Schema";
import { described } from "../../../engine/harness/suite/schema.ts";
import { optional } from "../../../engine/simulator/schema.ts";

const trigger = {
  when: optional(
    Schema.Literals(["added", "modified", "terminating"]),
    "It begins when a client's watch is to be told that an object is added, is modified, or has got its deletion timestamp. Left out: at once.",
  ),
  name: optional(Schema.String, "The name of the object that `when` waits for. Left out: any."),
};

/** The faults that alter what API servers return to external clients. The cluster's own components are not affected. */
export const API_FAULTS = {
  staleApiServer: described(
    Schema.Struct({
      resource: optional(Schema.String, "Only this resource is stale, named as in kubectl. Left out: all."),
      ...trigger,
    }),
    "A second API server stops learning of changes, and gets the new reads that accept a cached state. A client that restarts sees that older state.",
  ),
  watchGap: described(
    Schema.Struct({
      resource: optional(Schema.String, "The resource that is watched, named as in kubectl. Left out: any."),
      ...trigger,
    }),
    "Watches get no events, and then expire, so that clients list again and miss the states in between. With `when`, the gap lasts as long as that state of the object.",
  ),
};

/** The schema of one API fault. Its `resource` is named as the API server names it, not as in kubectl. */
export const ApiFaultSchema = Schema.Struct({
  kind: Schema.Literals(["staleApiServer", "watchGap"]),
  ...API_FAULTS.watchGap.fields,
});

export type ApiFault = typeof ApiFaultSchema.Type;
