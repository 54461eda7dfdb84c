/**
 * Each kind of fault, once as data and once as what it does. A new kind needs an entry in {@link FaultSchema}, a case in
 * {@link injectLinkFault} or {@link injectProcessFault}, a generator in `suites/shared/fault-arbitrary.ts`, and words in
 * `narration/faults.ts`.
 */
import * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import {
  downtimeFields,
  durationFields,
  linkFields,
  noiseFields,
  startFields,
  TargetNames,
  targetField,
} from "./fault-fields.ts";
import type { Clog, Link, LinkDegradation } from "./link.ts";
import { described, integer, Milliseconds, numberIn, withDefault } from "./schema.ts";
import type { World } from "./world.ts";

function kind<const K extends string, F extends Schema.Struct.Fields>(name: K, description: string, fields: F) {
  return described(Schema.Struct({ kind: Schema.Literal(name), ...fields }), description);
}

/** Trouble for a run, as data. Reports list the kinds in this order, and generated runs depend on it: new kinds come last. */
export const FaultSchema = Schema.Union([
  kind("crash", "The power of the target's host fails. Writes that were not synced may be lost.", {
    ...targetField,
    ...downtimeFields,
    torn: withDefault(
      Schema.Boolean,
      false,
      "Whether the first write that is lost leaves a part of itself on the disk.",
    ),
  }),
  kind("kill", "The target dies and its host stays up. No write is lost.", { ...targetField, ...downtimeFields }),
  kind("pause", "The target takes no step. Its clock runs on.", { ...targetField, ...durationFields }),
  kind("slow", "Each step of the target takes longer.", {
    ...targetField,
    ...durationFields,
    stepUs: described(integer(1, 10_000_000), "How much longer, in microseconds."),
  }),
  kind("partition", "The processes of `side` and all others do not hear each other.", {
    ...startFields,
    ...durationFields,
    side: described(TargetNames, "Processes, roles or hosts."),
    direction: withDefault(
      Schema.Literals(["both", "in", "out"]),
      "both",
      "`both`: neither side hears the other; `in`: `side` does not hear the others; `out`: the others do not hear `side`.",
    ),
  }),
  kind("link", "One directed link loses, duplicates, reorders or delays messages.", { ...linkFields, ...noiseFields }),
  kind("clog", "One directed link holds messages back and releases them when the fault ends.", {
    ...linkFields,
    messages: Schema.optionalKey(
      described(
        TargetNames,
        "Only messages of these names are held back, for instance those of one stream; also between processes of one host, because something other than the network may hold them. Left out: all messages that use the network.",
      ),
    ),
  }),
  kind("storm", "All links lose, duplicate, reorder or delay messages.", {
    ...startFields,
    ...durationFields,
    ...noiseFields,
  }),
  kind("slowDisk", "Each fsync of the target takes longer.", {
    ...targetField,
    ...durationFields,
    syncMs: described(Milliseconds, "How much longer, in milliseconds."),
  }),
  kind(
    "fullDisk",
    "The target's disk is full. The target stops at its next write, and starts again when there is room.",
    { ...targetField, ...durationFields },
  ),
  kind(
    "corrupt",
    "A record on the target's disk rots. The target crashes, a checksum reveals the damage, and the target never starts again. Strikes only where the system must survive that.",
    targetField,
  ),
  kind("clockRate", "The clocks of the target's host run at another rate.", {
    ...targetField,
    ...durationFields,
    rate: described(numberIn(0.5, 2), "1.01 is 1 % fast."),
  }),
  kind("clockJump", "The calendar clock of the target's host jumps.", {
    ...targetField,
    byMs: described(numberIn(-3_600_000, 3_600_000), "How far it jumps, in milliseconds. Below 0: back."),
  }),
  kind("partial", "Processes hear each other only within a group. Those in no group hear everyone.", {
    ...startFields,
    ...durationFields,
    groups: described(
      Schema.Array(TargetNames).check(Schema.isMinLength(1)),
      "Processes, roles or hosts. A process may be in several groups.",
    ),
  }),
  kind(
    "refuse",
    "New messages from one process to another are refused, and the sender is told at once. Strikes connections only.",
    linkFields,
  ),
  kind("hungDisk", "No fsync of the target returns before the fault ends. The target is up and accepts connections.", {
    ...targetField,
    ...durationFields,
  }),
  kind(
    "crashByFile",
    "Like `crash`, but each file on the disk loses its last unsynced writes independently of the others.",
    { ...targetField, ...downtimeFields },
  ),
]);

export type Fault = typeof FaultSchema.Type;

/** The kinds of fault, in the order in which reports list them. */
export const FAULT_KINDS: readonly Fault["kind"][] = FaultSchema.members.map(({ fields }) => fields.kind.literal);

/** A fault that strikes processes or their hosts, not links. */
export type ProcessFault = Extract<Fault, { readonly target: string }>;
export type LinkFault = Exclude<Fault, ProcessFault>;

/** The processes that a fault strikes; `others`: those that it parts them from. */
export interface FaultTargets {
  readonly targets: readonly ProcessId[];
  readonly others: readonly ProcessId[];
}

/** Ends a fault. */
export type HealFault = () => void;

/** Faults that strike a host as a whole: its power, its clocks. */
const STRIKE_HOSTS: ReadonlySet<Fault["kind"]> = new Set(["crash", "crashByFile", "corrupt", "clockRate", "clockJump"]);

export function affectsHost({ kind }: ProcessFault): boolean {
  return STRIKE_HOSTS.has(kind);
}

/** Strikes one process. Null when the fault cannot strike it. */
export function injectProcessFault<T extends MachineTypes>(
  world: World<T>,
  id: ProcessId,
  fault: ProcessFault,
): HealFault | null {
  const process = world.process(id);
  const { disk, clock, incarnation } = process;
  const isUp = process.status === "up";
  // What the power failure takes down comes back with the power, and nothing else.
  const onHost = world.processes.filter(({ host, status }) => host === process.host && status === "up");
  const reboot = () => {
    for (const { id: other } of onHost) world.boot(other);
  };
  switch (fault.kind) {
    case "crash":
      if (!isUp) return null;
      world.losePower(id, fault.torn);
      return reboot;
    case "crashByFile":
      if (!isUp) return null;
      world.losePower(id, false, true);
      return reboot;
    case "kill":
      if (!isUp) return null;
      world.kill(id);
      return () => world.boot(id);
    case "pause":
      if (!isUp) return null;
      world.pause(id);
      return () => {
        if (process.incarnation === incarnation) world.unpause(id);
      };
    case "corrupt":
      return process.status !== "dead" && world.corrupt(id) ? reboot : null;
    case "slow":
      process.stepCostUs += fault.stepUs;
      return () => (process.stepCostUs -= fault.stepUs);
    case "slowDisk": {
      const slowUs = Math.round(fault.syncMs * 1000);
      disk.slowUs += slowUs;
      return () => (disk.slowUs -= slowUs);
    }
    case "fullDisk":
      disk.full++;
      return () => {
        if (--disk.full === 0 && disk.stoppedProcess) world.boot(id);
      };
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

/**
 * Strikes links between processes. Null when there is none that the fault could strike.
 *
 * @param resolve the processes that a name in the fault stands for
 */
export function injectLinkFault<T extends MachineTypes>(
  world: World<T>,
  fault: LinkFault,
  struck: FaultTargets,
  resolve: (name: string) => readonly ProcessId[],
): HealFault | null {
  const { links, words, strike } = linkStrike(world, fault, struck, resolve);
  if (links.length === 0) return null;
  world.tell(() => `fault ${fault.kind}${words}`, { kind: "fault", fault, ...struck });
  const undos = links.map(strike);
  return () => {
    for (const undo of undos) undo();
  };
}

interface LinkStrike {
  readonly links: readonly Link[];
  /** Whom it strikes, for the trace. */
  readonly words: string;
  strike(this: void, link: Link): HealFault;
}

function linkStrike<T extends MachineTypes>(
  world: World<T>,
  fault: LinkFault,
  { targets: from, others: to }: FaultTargets,
  resolve: (name: string) => readonly ProcessId[],
): LinkStrike {
  const words = ` from ${from.join(" ")} to ${to.join(" ")}`;
  switch (fault.kind) {
    case "link":
      return { links: networkLinks(world, from, to), words, strike: disturb(fault) };
    case "storm": {
      const ids = world.processes.map(({ id }) => id);
      return { links: ids.flatMap((a) => ids.map((b) => world.link(a, b))), words: "", strike: disturb(fault) };
    }
    case "clog": {
      const { messages = null } = fault;
      if (messages === null) return { links: networkLinks(world, from, to), words, strike: clog(world, { messages }) };
      const links = from.flatMap((a) => to.filter((b) => a !== b).map((b) => world.link(a, b)));
      return { links, words: ` of ${messages.join(", ")}${words}`, strike: clog(world, { messages }) };
    }
    case "refuse": {
      const links = networkLinks(world, from, to).filter(({ connection }) => connection);
      return { links, words, strike: refuse };
    }
    case "partition": {
      const heard = fault.direction === "out" ? [] : networkLinks(world, to, from);
      const told = fault.direction === "in" ? [] : networkLinks(world, from, to);
      return { links: [...heard, ...told], words: `: ${from.join(" ")} | ${to.join(" ")}`, strike: cutLink(world) };
    }
    case "partial": {
      const groups = fault.groups.map((group) => group.flatMap(resolve));
      const hear = (a: ProcessId, b: ProcessId) => groups.some((group) => group.includes(a) && group.includes(b));
      const links = networkLinks(world, from, from).filter((link) => !hear(link.from, link.to));
      return { links, words: `: ${groups.map((group) => group.join(" ")).join(" | ")}`, strike: cutLink(world) };
    }
  }
}

/** The links from some processes to others. Processes of one host talk without the network, so it has no link for them. */
export function networkLinks<T extends MachineTypes>(
  world: World<T>,
  from: readonly ProcessId[],
  to: readonly ProcessId[],
): Link[] {
  const apart = (a: ProcessId, b: ProcessId) => world.process(a).host !== world.process(b).host;
  return from.flatMap((a) => to.filter((b) => apart(a, b)).map((b) => world.link(a, b)));
}

/** Nothing gets through a link. What is sent again waits until it is whole. */
export function cutLink<T extends MachineTypes>(world: World<T>): (link: Link) => HealFault {
  return (link) => {
    link.cuts++;
    return () => {
      link.cuts--;
      if (link.retransmits) world.network.release(link);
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

function disturb({
  loss = 0,
  duplicate = 0,
  reorder = 0,
  delayMs = 0,
}: Extract<Fault, { readonly kind: "link" | "storm" }>): (link: Link) => HealFault {
  const trouble: LinkDegradation = { loss, duplicate, reorder, delayUs: Math.round(delayMs * 1000) };
  return ({ troubles }) => {
    troubles.push(trouble);
    return () => troubles.splice(troubles.indexOf(trouble), 1);
  };
}
