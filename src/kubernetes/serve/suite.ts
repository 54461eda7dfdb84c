import * as Schema from "effect/Schema";
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { wallOf } from "../../../models/machinery/time.ts";
import { remark } from "../../engine/checkers/remarks.ts";
import { requestId } from "../../engine/harness/run/run.ts";
import { fc } from "../../engine/harness/suite/fast-check.ts";
import { FaultSchema, type Scenario } from "../../engine/harness/suite/scenario.ts";
import { decode, described, integer, numberIn, withDefault } from "../../engine/harness/suite/schema.ts";
import type { AnySuite, Suite } from "../../engine/harness/suite/suite.ts";
import { formatSeconds } from "../../engine/reporters/format.ts";
import { optional } from "../../engine/simulator/schema.ts";
import type { World } from "../../engine/simulator/world.ts";
import { commandApiServers } from "../cluster/api-faults/inject.ts";
import { API_FAULTS, ApiFaultSchema } from "../cluster/api-faults/schema.ts";
import { applyClusterEvent } from "../cluster/driver/events.ts";
import { ClusterNarrator } from "../cluster/narration/narrator.ts";
import { OperationSchema } from "../cluster/scenario/operations.ts";
import { clusterFields } from "../cluster/scenario/scenario.ts";
import type { ClusterSpec } from "../cluster/scenario/schema.ts";
import type { ClientRequest } from "./clients.ts";
import { sameAsRecorded } from "./same-as-recorded.ts";
import { CLIENTS, type ServedTypes, servedSystem } from "./system.ts";

/** The schema of an event's time. Its upper bound is huge, because a recording may be of any length. */
const Time = numberIn(0, 1e12);
function event<const Kind extends string, Fields extends Schema.Struct.Fields>(
  kind: Kind,
  fields: Fields,
  description: string,
) {
  const atMs = described(Time, "When it happened, in milliseconds of virtual time.");
  return described(Schema.Struct({ kind: Schema.Literal(kind), atMs, ...fields }), description);
}

/** An event from outside, in the recording of a served cluster. */
const EventSchema = Schema.Union([
  event("clock", { time: Schema.String }, "The wall clocks of all hosts are set."),
  event(
    "calendar",
    { held: Schema.Boolean, forwardUs: Schema.optionalKey(Schema.Number) },
    "The wall clocks of all hosts are held while their monotonic clocks go on, or released; and set forward.",
  ),
  event("request", { body: Schema.Unknown }, "A client outside makes a request."),
  event("fault", { name: Schema.String, fault: FaultSchema }, "A fault is injected."),
  event("heal", { name: Schema.String }, "The fault of that name ends."),
  event(
    "apiFault",
    { name: Schema.String, fault: Schema.NullOr(ApiFaultSchema) },
    "The API servers begin a fault of that name, or end it.",
  ),
  event(
    "struck",
    { name: Schema.String, fault: Schema.String, fields: Schema.Unknown },
    "The Fault of that name has had an effect. This changes nothing, and is there for reports.",
  ),
  event("command", { operation: OperationSchema }, "The page gives the kubectl of the simulation a command."),
  event("checkpoint", { hash: Schema.String }, "The hash of everything that has happened until then."),
]);

export type ServedEvent = typeof EventSchema.Type;
export type ServedScenario = Scenario<ClusterSpec, ServedEvent> & { readonly recordedBy?: string };

const schema = Schema.Struct({
  ...clusterFields,
  suite: Schema.Literal("served"),
  recordedBy: optional(Schema.String, "The version of seatrial that made the recording. Left out: the running one."),
  workload: withDefault(Schema.Array(EventSchema), []),
  phases: Schema.Struct({
    chaosMs: described(Time, "How long the cluster was served, in milliseconds of virtual time."),
    settleMs: withDefault(integer(0, 0), 0),
    stayDown: withDefault(Schema.Array(Schema.String), []),
  }),
});

/** Returns the initial scenario of a recording: a cluster that has received no events yet. */
export function servedScenario(system: object): ServedScenario {
  return decode(schema, { suite: "served", system, phases: { chaosMs: 0 } }, "a served cluster");
}

const FAULTS_OF_CLIENTS = ["conflicts", "watchLag", ...Object.keys(API_FAULTS)];

/** Applies an event from outside the simulation to the cluster. `index` is the event's position in the recording. */
export function applyServedEvent(world: World<ServedTypes>, event: ServedEvent, index: number): void {
  const ask = (body: ClientRequest) => world.request(CLIENTS, requestId(index, 0), body);
  switch (event.kind) {
    case "clock": {
      const clocks = new Set(world.processes.map(({ clock }) => clock));
      for (const clock of clocks) clock.offsetUs = wallOf(event.time) - clock.monotonic(world.now);
      return;
    }
    case "calendar":
      for (const clock of new Set(world.processes.map(({ clock }) => clock))) {
        clock.holdCalendar(event.held, world.now);
        clock.offsetUs += event.forwardUs ?? 0;
      }
      return;
    case "request":
      ask(event.body as ClientRequest);
      return;
    case "apiFault":
      commandApiServers(world as unknown as World<ClusterTypes>, event);
      return;
    case "struck":
      // The others consist of faults of the simulator, which are counted.
      if (FAULTS_OF_CLIENTS.includes(event.fault)) world.countFault(event.fault);
      return;
    case "checkpoint":
      ask({ kind: "checkpoint", recorded: event.hash, reached: world.hash.digest() });
      return;
    default:
      applyClusterEvent(world as unknown as World<ClusterTypes>, event, index);
  }
}

/** The suite that replays the recording of a served cluster. */
export const servedSuite: Suite<ServedTypes, ClusterSpec, ServedEvent, ServedScenario> = {
  name: "served",
  scenarioKind: { kind: "cluster" },
  summary: "A cluster that was served to clients outside the simulation",
  schema: schema as unknown as Suite<ServedTypes, ClusterSpec, ServedEvent, ServedScenario>["schema"],
  profiles: {},
  properties: [sameAsRecorded],
  rules: [],
  settle: { pollMs: 1, stayPolls: 1 },
  arbitrary: () => fc.constant(servedScenario({})),
  contradiction: () => null,
  system: ({ system, recordedBy }) => servedSystem(system, recordedBy),
  perform: applyServedEvent,
  probe: () => {},
  remarks: ({ workload }) =>
    workload.flatMap((one) =>
      one.kind === "struck"
        ? [
            remark(
              "fault/served",
              one.name,
              `after ${formatSeconds(one.atMs / 1000)}: ${one.fault} ${JSON.stringify(one.fields)}`,
            ),
          ]
        : [],
    ),
  excuse: () => null,
  narrator: () => new ClusterNarrator() as never,
  simplify: () => [],
};

/** The suites that this module exports for `--suites`. */
export const SUITES: readonly AnySuite[] = [servedSuite];
