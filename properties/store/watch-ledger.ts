import type { StoreWorldTypes } from "../../models/client/types.ts";
import type { ProcessId, RequestId } from "../../models/kernel/index.ts";
import type { Revision, WatchCreate, WatchId, WatchResponse } from "../../models/store/types.ts";
import { SharedMonitor, sharedByRun } from "../../src/engine/checkers/shared-monitor.ts";
import { WatchChecker, type WatchGuarantee } from "../../src/engine/checkers/watch.ts";
import { BoundedMap } from "../../src/engine/simulator/bounded-map.ts";
import { type CommittedHistory, committedHistoryOf } from "./committed.ts";
import {
  type Client,
  type ClientState,
  isClient,
  isMember,
  type Member,
  type StoreContext,
  type StoreInput,
  type StoreProcess,
} from "./store-property.ts";

/**
 * The maximum number of watch streams that are tracked to check their events against the committed history. Later
 * streams replace the earliest.
 */
const STREAMS_MAX = 4_096;

/**
 * A watch that an application has requested from a client. The client serves it with one stream at a time, and opens a
 * new stream when the previous one ends.
 */
export interface WatchWork {
  readonly id: RequestId;
  readonly client: ProcessId;
  /** The checker for the events that the client has delivered to its application, across all streams. */
  readonly audit: WatchChecker;
  /** The number of streams that were opened for this watch. */
  streams: number;
  /** The store member to which the client opened its latest stream for this watch. */
  member: ProcessId;
  /** The client has learned that a compaction canceled the last stream. */
  compacted: boolean;
  /**
   * The first guarantee that the watch has violated, or null. A run that tolerates it checks the other guarantees only
   * for its other watches, because each later violation by this one may be a consequence.
   */
  violated: string | null;
}

/** The record of one attempt by a client to serve a watch from one member. When it ends, the client opens another. */
export interface WatchStream {
  readonly id: WatchId;
  readonly work: WatchWork;
  readonly member: ProcessId;
  /** The checker for the events that the member has sent on this stream. */
  readonly audit: WatchChecker;
  readonly create: WatchCreate;
  /** Whether this stream continues an earlier stream of the same watch that was not canceled by a compaction. */
  readonly resumed: boolean;
  /** The member of the previous stream, or this stream's own member if it is the first. */
  readonly memberBefore: ProcessId;
  /** The number of the next response. */
  sequence: number;
  /** The revision of the member's store when it opened the stream, or 0 until then. */
  openedAt: Revision;
  /**
   * The revision up to which the member had compacted when the stream was opened, if the stream asked to start below it
   * and must therefore be cancelled. Otherwise 0.
   */
  refusedBelow: Revision;
}

/** A modelled member opens a watch in one step. A real one takes several, and may compact in between. */
export interface ObservedWatchResponse extends WatchResponse {
  /** The revision up to which a real member had certainly compacted when the request for the watch arrived. */
  readonly compactedAtRequest?: Revision;
}

/**
 * Listens to watch responses: when members send them, and when clients receive them and deliver their events to the
 * application.
 */
export interface WatchListener {
  sent?(stream: WatchStream, response: WatchResponse, member: Member): void;
  taken?(stream: WatchStream, response: WatchResponse): void;
}

/**
 * Tracks all watches of a run at both ends: the events that members send on each stream, and those that clients deliver
 * to the application across all streams of a watch. Both are compared with the committed history.
 */
export class WatchLedger {
  readonly history: CommittedHistory;
  readonly feed: SharedMonitor<StoreWorldTypes>;
  readonly #works = new Map<RequestId, WatchWork>();
  readonly #streams = new BoundedMap<WatchId, WatchStream>(STREAMS_MAX);
  readonly #contexts = new Map<WatchGuarantee, StoreContext>();
  readonly #listeners: WatchListener[] = [];

  constructor(context: StoreContext) {
    this.history = committedHistoryOf(context);
    this.feed = new SharedMonitor<StoreWorldTypes>({
      concerns: { changes: ["application", "watches"], messages: ["watchCreate", "watchResponse"] },
      onBoot: (process) => {
        if (isMember(process)) this.history.take(process.state.raft.application);
      },
      onStep: (process, before, after, input) => {
        if (after.kind === "member") {
          if (before.kind === "member" && before.raft.application !== after.raft.application)
            this.history.take(after.raft.application);
        } else if (before.kind === "client") this.#stepOf(process as Client, before, after, input);
      },
      onCrash: ({ id, config }) => {
        if (config.kind !== "client") return;
        for (const work of this.#works.values()) if (work.client === id) this.#works.delete(work.id);
      },
      onSend: (process, to, message) => {
        if (message.kind === "watchCreate") this.#open(process, to, message.watchId, message.create);
        else if (message.kind === "watchResponse" && isMember(process)) this.#sent(process, to, message);
      },
    });
  }

  /**
   * Registers the property context that receives the violations of one watch guarantee, such as the order of events.
   */
  report(guarantee: WatchGuarantee, context: StoreContext): void {
    this.#contexts.set(guarantee, context);
  }

  listen(listener: WatchListener): void {
    this.#listeners.push(listener);
  }

  /** Returns the watch that an application started with this request ID, or undefined. */
  work(id: RequestId): WatchWork | undefined {
    return this.#works.get(id);
  }

  #open(process: StoreProcess, member: ProcessId, id: WatchId, create: WatchCreate): void {
    if (!isClient(process) || this.#streams.has(id)) return;
    const workId = process.state.watches.find(({ watchId }) => watchId === id)?.work ?? id;
    let work = this.#works.get(workId);
    const memberBefore = work?.member ?? member;
    if (work === undefined) {
      const audit = new WatchChecker(create, this.history.events, true);
      work = { id: workId, client: process.id, audit, streams: 0, member, compacted: false, violated: null };
      this.#works.set(workId, work);
    }
    work.audit.breakOff();
    work.streams++;
    work.member = member;
    const audit = new WatchChecker(create, this.history.events);
    const resumed = work.streams > 1 && create.startRevision > 0 && !work.compacted;
    work.compacted = false;
    const stream = {
      id,
      work,
      member,
      audit,
      create,
      resumed,
      memberBefore,
      sequence: 0,
      openedAt: 0,
      refusedBelow: 0,
    };
    this.#streams.set(id, stream);
  }

  #sent(member: Member, to: ProcessId, response: ObservedWatchResponse): void {
    const stream = this.#streams.get(response.watchId);
    if (stream === undefined || stream.member !== member.id || stream.work.client !== to) return;
    // A member that does not know the stream, because it has restarted or closed it, only cancels it.
    if (response.canceled && response.sequence === 0 && stream.sequence > 0) return;
    const report = this.#reporter(stream.work, `stream ${stream.id} of ${to} at ${member.id}`);
    if (response.sequence !== stream.sequence)
      report("ordered", `is sent response ${response.sequence} where ${stream.sequence} comes next`, {
        sent: response.sequence,
        expected: stream.sequence,
      });
    stream.sequence = response.sequence + 1;
    const { revision, compactRevision } = member.state.raft.application;
    if (response.created) openedBy(stream, revision, response.compactedAtRequest ?? compactRevision);
    else if (stream.refusedBelow > 0 && !response.canceled)
      report(
        "compaction",
        `is served from revision ${stream.create.startRevision}, though all below ${stream.refusedBelow} was compacted when it was opened`,
        { startRevision: stream.create.startRevision, compactRevision: stream.refusedBelow },
      );
    if (response.compactRevision > compactRevision)
      report(
        "compaction",
        `is told that all below ${response.compactRevision} is compacted, where ${compactRevision} is`,
        { told: response.compactRevision, compactRevision },
      );
    if (response.revision > revision)
      report(
        "bookmarks",
        `is sent a response of revision ${response.revision}, but the entries that the member has applied lead only to revision ${revision}`,
        { sent: response.revision, revision },
      );
    stream.audit.take(response, compactRevision, report);
    for (const listener of this.#listeners) listener.sent?.(stream, response, member);
  }

  #stepOf(client: Client, before: ClientState, after: ClientState, input: StoreInput): void {
    if (before.watches === after.watches) return;
    if (input.kind === "receive" && input.message.kind === "watchResponse")
      this.#received(client, before, after, input.from, input.message);
    if (after.watches.length < before.watches.length) this.#closeEnded(before, after);
  }

  /**
   * Checks the events that a client delivers to its application when it receives a response. A response without events
   * may still tell the client something about its open stream, such as its progress.
   */
  #received(client: Client, before: ClientState, after: ClientState, from: ProcessId, response: WatchResponse): void {
    const open = before.watches.find(({ watchId }) => watchId === response.watchId);
    const stream = this.#streams.get(response.watchId);
    if (open === undefined || stream === undefined) return;
    const now = after.watches.find(({ work }) => work === open.work);
    const handedOn = now !== undefined && now.batches !== open.batches ? now.batch : null;
    if (handedOn === null && (response.fragment || response.events.length > 0)) return;
    if (handedOn === null && response.sequence !== open.sequence) return;
    const taken = handedOn === null ? response : { ...response, events: handedOn, fragment: false };
    const report = this.#reporter(stream.work, `watch ${stream.work.id} of ${client.id}, now at ${from},`);
    stream.work.audit.take(taken, this.history.compactRevision, report);
    if (response.canceled && response.compactRevision > 0) stream.work.compacted = true;
    for (const listener of this.#listeners) listener.taken?.(stream, response);
  }

  #closeEnded(before: ClientState, after: ClientState): void {
    for (const { work } of before.watches)
      if (!after.watches.some((watch) => watch.work === work)) this.#works.delete(work);
  }

  #reporter(work: WatchWork, who: string) {
    return (guarantee: WatchGuarantee, explanation: string, evidence: Readonly<Record<string, unknown>>) => {
      const context = this.#contexts.get(guarantee);
      if (context === undefined) return;
      work.violated ??= guarantee;
      if (work.violated === guarantee) context.violate(`${who} ${explanation}`, evidence);
    };
  }
}

function openedBy(stream: WatchStream, revision: Revision, compactRevision: Revision): void {
  const { startRevision } = stream.create;
  stream.openedAt = revision;
  if (startRevision > 0 && startRevision < compactRevision) stream.refusedBelow = compactRevision;
}

/**
 * Returns the tracker that compares the events of all watches with the committed history. All monitors of a run share
 * it.
 */
export const watchLedgerOf = sharedByRun((context: StoreContext) => new WatchLedger(context));
