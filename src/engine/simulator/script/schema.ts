/** The schedule `script`, which lists the events of a run one by one. Walks and `verify` write their counterexamples so. */
import * as Schema from "effect/Schema";
import { FAULT_KINDS, type Fault } from "../fault-kinds.ts";
import { described, integer, Milliseconds, numberIn, optional, variant, withDefault } from "../schema.ts";

const Count = integer(0, 1_000_000);

const crashFields = {
  kind: described(
    Schema.Literals(["crash", "kill"]),
    "`crash`: the host loses power. `kill`: only the process dies, and unsynced writes stay in the page cache.",
  ),
  keep: optional(Count, "For `crash`: how many pieces of the unsynced records reach the disk. Left out: none."),
  keepByFile: optional(
    Schema.Array(Count),
    "For `crash`, in place of `keep`: how many unsynced records of each file reach the disk. The files are in the order of their first such record.",
  ),
};

const choosesField = {
  chooses: optional(
    Schema.Array(Count),
    "For each call of `choose`, the index of its value, from 0. Left out: at random.",
  ),
};

const interruption = {
  ...choosesField,
  interruptedBy: optional(
    Schema.Struct({
      ...crashFields,
      afterEffects: described(Count, "How many effects are carried out. If the last is a write, it is not synced yet."),
    }),
    "A crash in the middle of the step.",
  ),
};

const processField = { process: described(Schema.String, "The id of a process.") };
const SENDER = "The id of the sender.";
const RECEIVER = "The id of the receiver.";
const MESSAGE = "The message. If none in flight is equal to it, the most similar one of its kind is meant.";

const nthField = {
  nth: optional(integer(1, 1_000_000), "Which of several equal messages is meant. Left out: the oldest."),
};

const ScriptEventSchema = Schema.Union([
  variant("deliver", "A message arrives.", {
    from: described(Schema.String, SENDER),
    to: described(Schema.String, RECEIVER),
    message: described(Schema.Json, MESSAGE),
    ...nthField,
    position: optional(Count, "How many messages were sent on its link before it. It decides among similar messages."),
    duplicate: optional(Schema.Boolean, "Whether it is a copy of a message that has arrived before."),
    ...interruption,
  }),
  variant("timer", "A timer fires, as soon as its shortest duration is over.", {
    ...processField,
    name: described(Schema.String, "The name of the timer."),
    ...interruption,
  }),
  variant("operation", "An operation of the workload happens now, whatever its `atMs` says.", {
    index: described(Count, "The position of the operation in the workload, from 0."),
    ...interruption,
  }),
  variant("restart", "A process that is down starts again.", { ...processField, ...interruption }),
  described(Schema.Struct({ ...crashFields, ...processField }), "A process stops between two steps."),
  variant("lose", "Messages in flight are lost: one, or without further fields all of them.", {
    from: optional(Schema.String, SENDER),
    to: optional(Schema.String, RECEIVER),
    message: optional(Schema.Json, MESSAGE),
    ...nthField,
  }),
  variant("reset", 'The connection between two processes breaks, in a simulation with `connected: "tcp"`.', {
    ...processField,
    peer: described(Schema.String, "The id of the process at the other end."),
  }),
  variant("clockJump", "The wall clock of a process jumps.", {
    ...processField,
    byMs: described(numberIn(-3_600_000, 3_600_000), "How far it jumps, in milliseconds. Below 0: back."),
  }),
  variant("wait", "Time passes.", { ms: described(Milliseconds, "How long, in milliseconds.") }),
  variant("start", "As the first event: the choices that the processes make when they first start.", choosesField),
]);

export const ScriptSchema = described(
  Schema.Struct({
    kind: Schema.Literal("script"),
    allows: withDefault(
      Schema.Array(Schema.Literals(FAULT_KINDS)),
      [],
      "The kinds of fault whose effects the events may have, such as a late message or a late timer.",
    ),
    events: described(Schema.Array(ScriptEventSchema), "The events before the heal. An impossible one is skipped."),
    endsRun: optional(
      Schema.Boolean,
      "Whether the run ends with the last event, without a heal and a check of liveness.",
    ),
    loop: optional(Schema.Array(ScriptEventSchema), "Deliveries and timers that repeat after the heal."),
  }),
  "The events happen in this order. An event that is not listed happens only when it may not be delayed any longer.",
);

export type Script = typeof ScriptSchema.Type;
/** A script as a search makes it, with the processes that stay down after it. */
export type FoundScript = Omit<Script, "kind"> & { readonly stayDown?: readonly string[] | undefined };
export type ScriptEvent = typeof ScriptEventSchema.Type;
export type Interruption = NonNullable<Extract<ScriptEvent, { readonly kind: "timer" }>["interruptedBy"]>;

/** For each disturbance that a script can cause, the kinds of fault that allow it. */
const ALLOWED_BY = {
  loss: ["partition", "storm", "link", "partial"],
  delay: ["clog", "storm", "link"],
  /** Duplicates and reordering within a link. */
  disorder: ["storm", "link"],
  pause: ["pause"],
  crash: ["crash"],
  kill: ["kill"],
} as const satisfies Record<string, readonly Fault["kind"][]>;

/** `reset` breaks a TCP connection. `crashByFile` is a crash with `keepByFile`. */
export type Disturbance = keyof typeof ALLOWED_BY | "reset" | "crashByFile" | "clockJump";

/** For each disturbance, the kind of fault that allows it, or undefined if it is not allowed. */
export type Allowed = Readonly<Record<Disturbance, Fault["kind"] | undefined>>;

export function kindsAllowing(disturbance: Disturbance): readonly Fault["kind"][] {
  if (disturbance === "crashByFile" || disturbance === "clockJump") return [disturbance];
  return disturbance === "reset" ? ["reset", ...ALLOWED_BY.loss] : ALLOWED_BY[disturbance];
}

/** Over TCP, a fault that would lose a message delays it or breaks its connection. */
export function allowedBy(kinds: readonly Fault["kind"][], isTcp = false): Allowed {
  const first = (name: Disturbance) => kindsAllowing(name).find((kind) => kinds.includes(kind));
  const reset = isTcp ? first("reset") : undefined;
  return {
    reset,
    loss: isTcp ? undefined : first("loss"),
    delay: first("delay") ?? reset,
    disorder: isTcp ? undefined : first("disorder"),
    pause: first("pause"),
    crash: first("crash"),
    crashByFile: first("crashByFile"),
    kill: first("kill"),
    clockJump: first("clockJump"),
  };
}

/** Returns the kinds of fault whose effects are more than a choice among deliveries, timers and crashes. */
export function beyondScripts(kinds: readonly Fault["kind"][]): readonly Fault["kind"][] {
  const covered: readonly string[] = Object.values(ALLOWED_BY).flat();
  return kinds.filter((kind) => !covered.includes(kind));
}
