import type { ClientTypes, StoreWorldTypes } from "../../models/client/types.ts";
import type { Input } from "../../models/kernel/index.ts";
import type { RaftMessage, RaftTypes } from "../../models/raft/types.ts";
import type { MemberTypes, StoreMessage } from "../../models/store/types.ts";
import type { Monitor, MonitorContext, Property } from "../../src/engine/checkers/property.ts";
import { withHooks } from "../../src/engine/checkers/shared-monitor.ts";
import type { ProcessView } from "../../src/engine/simulator/system.ts";
import type { Member as RaftMember, RaftProperty } from "../raft/raft-property.ts";

/** A property of a store: of its members and its clients. */
export type StoreProperty = Property<StoreWorldTypes>;

/** The context of the property's monitor. */
export type StoreContext = MonitorContext<StoreWorldTypes>;

/** A member or a client as a property sees it. */
export type StoreProcess = ProcessView<StoreWorldTypes>;
export type Member = ProcessView<MemberTypes>;
export type Client = ProcessView<ClientTypes>;

export type MemberState = MemberTypes["state"];
export type ClientState = ClientTypes["state"];
export type StoreInput = Input<StoreWorldTypes>;

export function isMember(process: StoreProcess): process is Member {
  return process.config.kind === "member";
}

export function isClient(process: StoreProcess): process is Client {
  return process.config.kind === "client";
}

/** Whether a process is up and believes that it leads. */
export function isLeading(process: StoreProcess): process is Member {
  return isMember(process) && process.status === "up" && process.state.raft.role === "leader";
}

export function membersOf(processes: readonly StoreProcess[]): readonly Member[] {
  return processes.filter(isMember);
}

const RAFT_MESSAGES = {
  requestPreVote: true,
  requestPreVoteReply: true,
  requestVote: true,
  requestVoteReply: true,
  appendEntries: true,
  appendEntriesReply: true,
  installSnapshot: true,
  installSnapshotReply: true,
  timeoutNow: true,
  readIndex: true,
  readIndexReply: true,
} as const satisfies Record<RaftMessage<unknown>["kind"], true>;

/** Whether a message is one of Raft's. */
export function isRaftMessage(message: StoreMessage): message is Extract<StoreMessage, RaftMessage<unknown>> {
  const { kind } = message;
  // Most are of these two kinds, and a comparison is faster than a look-up.
  return kind === "appendEntries" || kind === "appendEntriesReply" || kind in RAFT_MESSAGES;
}

/**
 * An adapter that exposes only the Raft part of a store member, so that properties written for the Raft model can read
 * it.
 */
class RaftView implements RaftMember {
  readonly id: string;
  readonly index: number;
  readonly host: string;
  readonly config: RaftMember["config"];
  readonly #member: Member;

  constructor(member: Member) {
    this.#member = member;
    this.id = member.id;
    this.index = member.index;
    this.host = member.host;
    this.config = member.config.raft;
  }

  get status(): RaftMember["status"] {
    return this.#member.status;
  }

  get apart(): boolean {
    return this.#member.apart === true;
  }

  get incarnation(): number {
    return this.#member.incarnation;
  }

  get state(): RaftMember["state"] {
    // Before its first boot a process has no state. Properties of Raft do not read it then.
    return (this.#member.state as MemberState | null)?.raft as RaftMember["state"];
  }

  get durable(): RaftMember["durable"] {
    return this.#member.durable.raft;
  }
}

/**
 * Returns an adapter that exposes only the Raft part of a store member. The adapter is live, and so reflects later
 * changes of the member.
 */
export function raftViewOf(member: Member): RaftMember {
  return new RaftView(member);
}

/**
 * Turns a Raft property into a store property. Its monitor sees only the members, and only the Raft state of each. It
 * receives no requests and replies, because those of a store's member are not Raft's. The property must not read the
 * application's state, which is ahead of Raft after a restart.
 */
export function onMembers(property: RaftProperty): StoreProperty {
  return {
    ...property,
    id: property.id.replace(/^raft\//, "store/"),
    monitor(context) {
      const views: RaftView[] = [];
      for (const process of context.processes) if (isMember(process)) views[process.index] = new RaftView(process);
      return lifted(
        views,
        property.monitor({ ...context, processes: views.filter((view): view is RaftView => view !== undefined) }),
      );
    },
  };
}

/**
 * Adapts the monitor of a Raft property to the events of a store.
 *
 * @param views the Raft view of each member, by process index
 */
function lifted(views: readonly (RaftView | undefined)[], monitor: Monitor<RaftTypes<unknown>>) {
  // The hooks that run at every event are looked up once: monitors have too many shapes for V8 to do that fast.
  const { onStep, onSend } = monitor;
  const adapter: Monitor<StoreWorldTypes> = {
    onBoot({ index }) {
      const view = views[index];
      if (view !== undefined) monitor.onBoot!(view);
    },
    onStep({ index }, before, after, input) {
      if (before.kind !== "member" || after.kind !== "member") return;
      if (before.raft === after.raft && !(input.kind === "receive" && isRaftMessage(input.message))) return;
      onStep!.call(monitor, views[index]!, before.raft, after.raft, input as Input<RaftTypes<unknown>>);
    },
    onCrash({ index }) {
      const view = views[index];
      if (view !== undefined) monitor.onCrash!(view);
    },
    onNote({ index }, name) {
      const view = views[index];
      if (view !== undefined) monitor.onNote!(view, name);
    },
    onSend({ index }, to, message) {
      if (isRaftMessage(message)) onSend!.call(monitor, views[index]!, to, message);
    },
    onFault: (kind) => monitor.onFault!(kind),
    pending: () => monitor.pending!(),
    pendingBeforeProbes: () => monitor.pendingBeforeProbes!(),
    atEnd: () => monitor.atEnd!(),
  };
  const result: Monitor<StoreWorldTypes> = monitor.concerns === undefined ? {} : { concerns: monitor.concerns };
  return withHooks(result, adapter, (name) => monitor[name] !== undefined);
}
