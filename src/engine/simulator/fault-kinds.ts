/**
 * Defines every kind of fault: its schema and how it is injected. To add a kind, append it to {@link FaultSchema}. The
 * compiler then asks for its injection here, its text in `narration/faults.ts` and its generator in
 * `generators/fault-arbitrary.ts`. It may also belong in {@link HOST_FAULTS} or one of the lists beside it.
 */
import * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../../models/kernel/index.ts";
import {
  connectionFields,
  diskErrorFields,
  downtimeFields,
  durationFields,
  lastingTargetFields,
  linkFields,
  noiseFields,
  type PausedPlaces,
  PausedPlacesSchema,
  shutdownFields,
  startFields,
  TargetNames,
  targetField,
} from "./fault-fields.ts";
import type { Clog, Link, LinkDegradation } from "./link.ts";
import { described, integer, Milliseconds, numberIn, optional, variant, withDefault } from "./schema.ts";
import type { World } from "./world.ts";

/** A fault, as data. Reports and generated runs depend on the order of the kinds, so new kinds come last. */
export const FaultSchema = Schema.Union([
  variant("crash", "The power of the target's host fails. Writes that were not synced may be lost.", {
    ...targetField,
    ...downtimeFields,
    torn: withDefault(Schema.Boolean, false, "Whether the first lost write is torn: a part of it stays on the disk."),
  }),
  variant("kill", "The target dies and its host stays up. Unsynced writes stay in the page cache.", {
    ...targetField,
    ...downtimeFields,
  }),
  variant("pause", "The target takes no step. Its clock runs on.", {
    ...lastingTargetFields,
    goroutine: optional(
      Schema.Union([
        described(integer(1, 1_000_000), "Pauses the goroutine that begins the n-th such operation during the fault."),
        PausedPlacesSchema,
      ]),
      "Pauses only single goroutines of a Go program, before a lock or channel operation.",
    ),
    requestsFirst: optional(
      Schema.Boolean,
      "Whether the target then handles the waiting requests of clients before its timers and messages. Left out: all in the order of their arrival.",
    ),
  }),
  variant("slow", "Each step of the target takes longer.", {
    ...lastingTargetFields,
    stepUs: described(integer(1, 10_000_000), "How much longer, in microseconds."),
  }),
  variant("partition", "The processes of `side` and all others do not hear each other.", {
    ...startFields,
    ...durationFields,
    side: described(TargetNames, "Processes, roles or hosts."),
    direction: withDefault(
      Schema.Literals(["both", "in", "out"]),
      "both",
      "`both`: neither side hears the other; `in`: `side` does not hear the others; `out`: the others do not hear `side`.",
    ),
  }),
  variant("link", "One directed link loses, duplicates, reorders or delays messages.", {
    ...linkFields,
    ...noiseFields,
  }),
  variant("clog", "One directed link holds messages back and releases them when the fault ends.", {
    ...linkFields,
    messages: optional(
      TargetNames,
      "Only messages of these names are held back, for instance those of one stream; also between processes of one host, because something other than the network may hold them. Left out: all messages that use the network.",
    ),
    onlyFirstMs: optional(
      Milliseconds,
      "Only the messages that are sent in this many milliseconds from the fault's start are held back. Later ones overtake them.",
    ),
  }),
  variant("storm", "All links lose, duplicate, reorder or delay messages.", {
    ...startFields,
    ...durationFields,
    ...noiseFields,
  }),
  variant("slowDisk", "Each fsync of the target takes longer.", {
    ...lastingTargetFields,
    syncMs: described(Milliseconds, "How much longer, in milliseconds."),
  }),
  variant(
    "fullDisk",
    "The target's disk is full. A program gets ENOSPC. Any other target stops at its next write, and starts again when there is room.",
    diskErrorFields,
  ),
  variant(
    "corrupt",
    "A record on the target's disk is corrupted. The target crashes, a checksum reveals the damage, and the target never starts again. Injected only if the system must tolerate that loss. A program instead restarts with a damaged or truncated file.",
    targetField,
  ),
  variant("clockRate", "The clocks of the target's host run at another rate.", {
    ...lastingTargetFields,
    rate: described(numberIn(0.5, 2), "1.01 is 1 % fast."),
  }),
  variant("clockJump", "The wall clock of the target's host jumps.", {
    ...targetField,
    byMs: described(numberIn(-3_600_000, 3_600_000), "How far it jumps, in milliseconds. Below 0: back."),
  }),
  variant("partial", "Processes hear each other only within a group. Those in no group hear everyone.", {
    ...startFields,
    ...durationFields,
    groups: described(
      Schema.Array(TargetNames).check(Schema.isMinLength(1)),
      "Processes, roles or hosts. A process may be in several groups.",
    ),
  }),
  variant(
    "refuse",
    "New messages from one process to another are refused, and the sender is told at once. Affects connections only.",
    linkFields,
  ),
  variant(
    "hungDisk",
    "No fsync of the target returns before the fault ends. The target is up and accepts connections.",
    lastingTargetFields,
  ),
  variant(
    "crashByFile",
    "Like `crash`, but each file on the disk loses its last unsynced writes independently of the others.",
    { ...targetField, ...downtimeFields },
  ),
  variant(
    "terminate",
    "The target gets SIGTERM. Only a Node or Go program can handle it; any other process ends at once.",
    {
      ...targetField,
      ...shutdownFields,
    },
  ),
  variant(
    "rollingRestart",
    "Like `terminate`, for one process after the other: each when the one before is ready again.",
    {
      ...startFields,
      order: described(TargetNames, "Processes, roles or hosts."),
      ...shutdownFields,
    },
  ),
  variant(
    "reset",
    "One TCP connection of the target is reset. Both ends stay up, and a new connection succeeds at once.",
    {
      ...connectionFields,
      afterBytes: optional(
        integer(1, 2 ** 31),
        "Only for programs: the reset waits until the target has received this many more bytes, but at most 1 s.",
      ),
    },
  ),
  variant(
    "halfOpen",
    "An idle TCP connection that the target has opened is reset only at its other end, as by a load balancer. The target learns of it after the fault, and only if it writes or uses TCP keep-alive.",
    { ...connectionFields, ...durationFields },
  ),
  variant("diskError", "File calls of a program fail with EIO.", {
    ...diskErrorFields,
    calls: withDefault(Schema.Literals(["sync", "write", "read"]), "sync", "The calls that fail."),
  }),
]);

export type Fault = typeof FaultSchema.Type;

/** The kinds of fault, in the order in which reports list them. */
export const FAULT_KINDS: readonly Fault["kind"][] = FaultSchema.members.map(({ fields }) => fields.kind.literal);

/**
 * A fault that the supervisor performs by restarting processes gracefully, as a deployment does. It ends when its
 * processes have started again.
 */
export type DeploymentFault = Extract<Fault, { readonly graceMs: number }>;
/** A fault of a single TCP connection. */
export type ConnectionFault = Extract<Fault, { readonly connection: number }>;
/** A fault that targets processes or their hosts rather than links or connections, and is not a `DeploymentFault`. */
export type ProcessFault = Exclude<Extract<Fault, { readonly target: string }>, DeploymentFault | ConnectionFault>;
export type LinkFault = Exclude<Fault, ProcessFault | DeploymentFault | ConnectionFault>;

/**
 * The processes that a fault targets and, for a fault that separates processes, the `others` from which it cuts them
 * off.
 */
export interface FaultTargets {
  readonly targets: readonly ProcessId[];
  readonly others: readonly ProcessId[];
}

export type HealFault = () => void;

/** Faults that affect a whole host: its power or its clocks. */
const HOST_FAULTS: ReadonlySet<Fault["kind"]> = new Set(["crash", "crashByFile", "corrupt", "clockRate", "clockJump"]);

export function affectsHost({ kind }: ProcessFault): boolean {
  return HOST_FAULTS.has(kind);
}

/** Faults that change only the time of events. An exhaustive search covers them, because it tries every order. */
export const TIMING_FAULTS: readonly Fault["kind"][] = ["slow", "slowDisk", "hungDisk"];

/** The distances by which generated faults and searches let a wall clock jump. */
export const CLOCK_JUMPS_MS = [-3_600_000, -1000, 1000, 3_600_000] as const;

/** Faults of clocks. An exhaustive search covers them too, unless a machine reads its clock. */
export const CLOCK_FAULTS: readonly Fault["kind"][] = ["clockRate", "clockJump"];

/** Faults of a disk that count as injected only when `faultTally.affect` reports a call that they have affected. */
export const DISK_CALL_FAULTS: readonly Fault["kind"][] = ["fullDisk", "diskError", "slowDisk", "hungDisk"];

/** Faults of a single TCP connection. */
export const CONNECTION_FAULTS: readonly Fault["kind"][] = ["reset", "halfOpen"];

const STOPPING_FAULTS = ["crash", "crashByFile", "kill", "corrupt", "fullDisk", "terminate"] as const;

/** Whether a fault has one target, and may stop it if it is a state machine. */
export function stopsTarget(fault: Fault): fault is Extract<Fault, { kind: (typeof STOPPING_FAULTS)[number] }> {
  return (STOPPING_FAULTS as readonly string[]).includes(fault.kind);
}

/** Kills a process and damages one of its files. Returns false, and does neither, if the disk must be spared. */
function damageFiles<T extends MachineTypes>(world: World<T>, id: ProcessId): boolean {
  const process = world.process(id);
  const damage = world.system.storage!.damage(process, process.disk.cached, world.processes);
  if (damage === null) return false;
  world.kill(id);
  process.disk.rewrite(damage);
  return true;
}

/**
 * Injects a fault into one process. Returns the function that heals it, or null if the fault does not apply to the
 * process.
 */
export function injectProcessFault<T extends MachineTypes>(
  world: World<T>,
  id: ProcessId,
  fault: ProcessFault,
): HealFault | null {
  const process = world.process(id);
  const { disk, clock, incarnation } = process;
  const isUp = process.status === "up";
  // Remember which processes are up, because only those restart when the power returns.
  const onHost = world.processes.filter(({ host, status }) => host === process.host && status === "up");
  const reboot = () => {
    for (const { id: other } of onHost) world.boot(other);
  };
  switch (fault.kind) {
    case "crash":
    case "crashByFile":
      if (!isUp) return null;
      world.losePower(id, fault.kind === "crash" && fault.torn, fault.kind === "crashByFile");
      return reboot;
    case "kill":
      if (!isUp) return null;
      world.kill(id);
      return () => world.boot(id);
    case "pause":
      if (!isUp) return null;
      if (fault.goroutine !== undefined) return pauseGoroutine(world, id, fault.goroutine);
      world.pause(id);
      return () => {
        if (process.incarnation === incarnation) world.unpause(id, fault.requestsFirst);
      };
    case "corrupt":
      if (world.system.storage !== undefined) return isUp && damageFiles(world, id) ? reboot : null;
      return process.status !== "dead" && world.corrupt(id) ? reboot : null;
    case "slow":
      process.stepCostUs += fault.stepUs;
      return () => (process.stepCostUs -= fault.stepUs);
    case "slowDisk": {
      const slowUs = Math.round(fault.syncMs * 1000);
      disk.slowUs += slowUs;
      return () => (disk.slowUs -= slowUs);
    }
    case "diskError":
    case "fullDisk": {
      const heal = world.system.storage?.failCalls(process, fault) ?? null;
      if (heal !== null || fault.kind === "diskError") return heal;
      disk.full++;
      return () => {
        if (--disk.full === 0 && disk.stoppedProcess) world.boot(id);
      };
    }
    case "hungDisk":
      disk.hung++;
      return () => world.releaseDisk(id);
    case "clockRate":
      clock.overrideRate(fault.rate, world.now);
      return () => clock.restoreRate(fault.rate, world.now);
    case "clockJump":
      clock.offsetUs += Math.round(fault.byMs * 1000);
      return () => {};
  }
}

function pauseGoroutine<T extends MachineTypes>(
  world: World<T>,
  id: ProcessId,
  which: number | PausedPlaces,
): HealFault | null {
  const process = world.process(id);
  const { incarnation } = process;
  const messages = world.system.goroutinePause?.(process, which, world.faultTally.begun.get("pause") ?? 0) ?? null;
  if (messages === null) return null;
  world.signal(id, messages.begin);
  return () => {
    if (process.incarnation === incarnation) world.signal(id, messages.end);
  };
}

/**
 * Injects a fault into the links between processes. Returns the function that heals it, or null if the fault applies to
 * no link.
 *
 * @param resolve returns the processes that a name in the fault refers to
 */
export function injectLinkFault<T extends MachineTypes>(
  world: World<T>,
  fault: LinkFault,
  affected: FaultTargets,
  resolve: (name: string) => readonly ProcessId[],
): HealFault | null {
  const { links, targetText, inject } = planLinkFault(world, fault, affected, resolve);
  if (links.length === 0) return null;
  world.tellFault(() => `fault ${fault.kind}${targetText}`, fault, affected);
  return healAll(links.map(inject));
}

export function healAll(heals: readonly HealFault[]): HealFault {
  return () => {
    for (const heal of heals) heal();
  };
}

interface LinkFaultPlan {
  readonly links: readonly Link[];
  /** The text that names the affected links at the end of the fault's trace line, such as ` from m1 to m2`. */
  readonly targetText: string;
  inject(this: void, link: Link): HealFault;
}

function planLinkFault<T extends MachineTypes>(
  world: World<T>,
  fault: LinkFault,
  { targets: from, others: to }: FaultTargets,
  resolve: (name: string) => readonly ProcessId[],
): LinkFaultPlan {
  const targetText = ` from ${from.join(" ")} to ${to.join(" ")}`;
  switch (fault.kind) {
    case "link":
      return { links: networkLinks(world, from, to), targetText, inject: degrade(fault) };
    case "storm": {
      const ids = world.processes.map(({ id }) => id);
      return { links: ids.flatMap((a) => ids.map((b) => world.link(a, b))), targetText: "", inject: degrade(fault) };
    }
    case "clog": {
      const { messages = null, onlyFirstMs } = fault;
      const only = onlyFirstMs !== undefined && { sentUs: [world.now, world.now + onlyFirstMs * 1000] as const };
      const inject = clog(world, { messages, ...only });
      const text = onlyFirstMs === undefined ? targetText : `${targetText}, for those sent in ${onlyFirstMs} ms`;
      if (messages === null) return { links: networkLinks(world, from, to), targetText: text, inject };
      const links = from.flatMap((a) => to.filter((b) => a !== b).map((b) => world.link(a, b)));
      return { links, targetText: ` of ${messages.join(", ")}${text}`, inject };
    }
    case "refuse": {
      const links = networkLinks(world, from, to).filter(({ connection }) => connection);
      return { links, targetText, inject: refuse };
    }
    case "partition": {
      const heard = fault.direction === "out" ? [] : networkLinks(world, to, from);
      const told = fault.direction === "in" ? [] : networkLinks(world, from, to);
      return {
        links: [...heard, ...told],
        targetText: `: ${from.join(" ")} | ${to.join(" ")}`,
        inject: cutLink(world),
      };
    }
    case "partial": {
      const groups = fault.groups.map((group) => group.flatMap(resolve));
      const hear = (a: ProcessId, b: ProcessId) => groups.some((group) => group.includes(a) && group.includes(b));
      const links = networkLinks(world, from, from).filter((link) => !hear(link.from, link.to));
      return { links, targetText: `: ${groups.map((group) => group.join(" ")).join(" | ")}`, inject: cutLink(world) };
    }
  }
}

/** The network links from some processes to others. Processes of one host do not use the network. */
export function networkLinks<T extends MachineTypes>(
  world: World<T>,
  from: readonly ProcessId[],
  to: readonly ProcessId[],
): Link[] {
  const apart = (a: ProcessId, b: ProcessId) => world.process(a).host !== world.process(b).host;
  return from.flatMap((a) => to.filter((b) => apart(a, b)).map((b) => world.link(a, b)));
}

/**
 * Returns a function that cuts a link and returns the function to heal it. On a link that retransmits, messages wait
 * until it is healed.
 */
export function cutLink<T extends MachineTypes>(world: World<T>): (link: Link) => HealFault {
  return (link) => {
    link.cuts++;
    return () => {
      link.cuts--;
      if (link.retransmits || world.network.tcp !== null) world.network.release(link);
    };
  };
}

function refuse(link: Link): HealFault {
  link.refusals++;
  return () => link.refusals--;
}

function clog<T extends MachineTypes>(world: World<T>, held: Clog): (link: Link) => HealFault {
  return (link) => {
    link.clogs.push(held);
    return () => {
      link.clogs.splice(link.clogs.indexOf(held), 1);
      world.network.release(link);
    };
  };
}

function degrade(fault: Extract<Fault, { readonly kind: "link" | "storm" }>): (link: Link) => HealFault {
  const { loss = 0, duplicate = 0, reorder = 0, delayMs = 0, duplicateDelayMs = 0 } = fault;
  const delays = { delayUs: Math.round(delayMs * 1000), duplicateDelayUs: Math.round(duplicateDelayMs * 1000) };
  const degradation: LinkDegradation = { loss, duplicate, reorder, ...delays };
  return ({ troubles }) => {
    troubles.push(degradation);
    return () => troubles.splice(troubles.indexOf(degradation), 1);
  };
}
