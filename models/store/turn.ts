import {
  type ClockReading,
  type Draft,
  type Effect,
  type Micros,
  type RequestId,
  type TimerName,
  Turn,
  withDraft,
} from "../kernel/index.ts";
import type { RaftRequest, RaftResponse, RaftState, RaftTypes } from "../raft/types.ts";
import { Applying, type Outcome } from "./applying.ts";
import type {
  Asker,
  ErrorCode,
  LeaseId,
  MemberRules,
  MemberState,
  MemberTypes,
  ServerState,
  StoreResponse,
  StoreState,
  Watcher,
} from "./types.ts";

/**
 * The result of one step of a member's embedded Raft: its state before and after, its replies, and the responses of the
 * applied commands. The store reacts to it afterwards, for example by answering calls.
 */
export interface RaftStep {
  readonly before: RaftState<StoreState>;
  readonly after: RaftState<StoreState>;
  readonly replies: readonly { readonly id: RequestId; readonly response: RaftResponse }[];
  readonly outcomes: readonly Outcome[];
  /** The leases granted in this step, oldest first. Some of them may also have been revoked in it. */
  readonly granted: readonly LeaseId[];
  /** Whether the store's content was installed from a snapshot in this step, instead of resulting from commands. */
  readonly installed: boolean;
}

/** A mutable copy of a member's state, used during a step. The fields of its `server` are mutable too. */
export type MemberDraft = Draft<Omit<MemberState, "server">> & { readonly server: Draft<ServerState> };

/**
 * The mutable context of one step of a member. Rules must not change its Raft state directly; they send requests to
 * Raft instead.
 */
export class MemberTurn extends Turn<MemberTypes> {
  declare readonly state: MemberDraft;
  declare readonly rules: MemberRules;
  /**
   * The steps that the embedded Raft has taken while the member handles the current input, oldest first. `member.ts`
   * runs the store's reaction to each.
   */
  declare readonly raftSteps: RaftStep[];
  readonly #watchers: readonly Watcher[];

  constructor(rules: MemberRules, clock: ClockReading, before: MemberState) {
    super(clock, copyOf(before));
    this.rules = rules;
    this.raftSteps = [];
    this.#watchers = before.server.watchers;
  }

  /** The store's content, as far as this member has applied the log. */
  get store(): StoreState {
    return this.state.raft.application;
  }

  /**
   * Replaces the store's content without a log command, as when compacted history is removed. The new content must
   * answer every request in the same way as the old.
   */
  replaceStore(store: StoreState): void {
    this.state.raft = this.rules.withApplication(this.state.raft, store);
  }

  /** Submits a request to this member's Raft, and runs the resulting Raft step. */
  ask(id: RequestId, body: RaftRequest): void {
    const { raft, server } = this.state;
    const applying = new Applying(this.rules, server.waits);
    const input = { kind: "request" as const, id, body, now: this.now, wall: this.wall };
    const { state, effects } = this.rules.step(applying, raft, input);
    this.raftStepped(raft, state, effects, applying);
  }

  /** Records the new state and the effects of a Raft step in this turn. */
  raftStepped(
    before: RaftState<StoreState>,
    after: RaftState<StoreState>,
    effects: readonly Effect<RaftTypes<StoreState>>[],
    applying: Applying,
  ): void {
    this.state.raft = after;
    const replies: { readonly id: RequestId; readonly response: RaftResponse }[] = [];
    for (const effect of effects)
      if (effect.kind === "reply") replies.push({ id: effect.id, response: effect.response });
      else this.effects.push(effect);
    const installed = after.application !== before.application && after.application !== applying.latest;
    const { outcomes, granted } = applying;
    this.raftSteps.push({ before, after, replies, outcomes, granted, installed });
  }

  /** Returns a mutable draft of the watcher at `index`. */
  watcher(index: number): Draft<Watcher> {
    const { server } = this.state;
    server.watchers = withDraft(this.#watchers, server.watchers, index, copyOfWatcher);
    return server.watchers[index]!;
  }

  /** Sets a timer, unless it is already set. */
  arm(name: TimerName, minUs: Micros, maxUs: Micros = minUs): void {
    const { server } = this.state;
    if (server.timers.includes(name)) return;
    server.timers = [...server.timers, name];
    this.setTimer(name, minUs, maxUs);
  }

  /** Remembers that a timer has fired. */
  disarm(name: TimerName): void {
    const { server } = this.state;
    server.timers = server.timers.filter((timer) => timer !== name);
  }

  /** Unsets a timer, if it is set. */
  override cancelTimer(name: TimerName): void {
    if (!this.state.server.timers.includes(name)) return;
    this.disarm(name);
    super.cancelTimer(name);
  }

  /**
   * Returns a new id for a request that the member itself issues. The id is unique within a run because it includes the
   * boot time, and no member boots twice at the same time.
   */
  newId(prefix: string): RequestId {
    const { config, server } = this.state;
    server.ids++;
    return `${config.raft.id}@${server.bootedAt}/${prefix}${server.ids}`;
  }

  answer(asker: Asker, id: RequestId, response: StoreResponse): void {
    switch (asker.kind) {
      case "client":
        this.send(asker.process, { kind: "answer", id, response });
        return;
      case "member":
        this.send(asker.process, { kind: "leaseAnswer", id, response });
        return;
      case "operator":
        this.reply(id, response);
        return;
      case "nobody":
    }
  }

  refuse(asker: Asker, id: RequestId, code: ErrorCode): void {
    this.answer(asker, id, { kind: "error", code, leaderHint: this.state.raft.leaderId });
  }
}

function copyOf({ config, raft, server, tickedAt }: MemberState): MemberState {
  return {
    kind: "member",
    config,
    raft,
    server: {
      bootedAt: server.bootedAt,
      ids: server.ids,
      waits: server.waits,
      reads: server.reads,
      lessor: server.lessor,
      watchers: server.watchers,
      forwarded: server.forwarded,
      committedIndex: server.committedIndex,
      timers: server.timers,
    },
    tickedAt,
  };
}

function copyOfWatcher(watcher: Watcher): Watcher {
  return {
    watchId: watcher.watchId,
    client: watcher.client,
    create: watcher.create,
    synced: watcher.synced,
    nextRevision: watcher.nextRevision,
    sequence: watcher.sequence,
    acked: watcher.acked,
    heardAt: watcher.heardAt,
    progressWanted: watcher.progressWanted,
    skipsProgress: watcher.skipsProgress,
  };
}
