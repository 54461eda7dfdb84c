import { type ClockReading, type Draft, Turn, withDraft } from "../kernel/index.ts";
import type { Revision } from "../store/types.ts";
import type { ClientState, ClientTypes, OpenWatch, Session, Work } from "./types.ts";

/** A mutable copy of a session, used during a step. The fields of its work are mutable too. */
export type SessionDraft = Draft<Omit<Session, "work">> & { work: Draft<Work> | null };

/** A mutable copy of a watch, used during a step. */
export type WatchDraft = Draft<OpenWatch>;

/**
 * The mutable context of one step of a client. A rule gets from it a draft of the session or watch that it wants to
 * change. All other sessions and watches keep their object identity, so properties need not check them again.
 */
export class ClientTurn extends Turn<ClientTypes> {
  readonly #before: ClientState;

  constructor(clock: ClockReading, before: ClientState) {
    super(clock, copyOf(before));
    this.#before = before;
  }

  session(index: number): SessionDraft {
    const { state } = this;
    state.sessions = withDraft(this.#before.sessions, state.sessions, index, copyOfSession);
    return state.sessions[index]!;
  }

  /** Returns the draft of the first session that satisfies the predicate, or undefined. */
  sessionWith(holds: (session: Session) => boolean): SessionDraft | undefined {
    const index = this.state.sessions.findIndex(holds);
    return index < 0 ? undefined : this.session(index);
  }

  watch(index: number): WatchDraft {
    const { state } = this;
    state.watches = withDraft(this.#before.watches, state.watches, index, copyOfWatch);
    return state.watches[index]!;
  }

  /**
   * Returns a new id. The id is unique within a run because it includes the boot time, and no client boots twice at the
   * same time.
   */
  newId(): string {
    const { state } = this;
    state.ids++;
    return `${state.config.id}@${state.bootedAt}/${state.ids}`;
  }

  /** Records a revision that a member has reported, if it is the highest seen so far. */
  see(revision: Revision): void {
    if (revision > this.state.seenRevision) this.state.seenRevision = revision;
  }
}

function copyOf(state: ClientState): ClientState {
  return {
    kind: "client",
    config: state.config,
    bootedAt: state.bootedAt,
    ids: state.ids,
    leases: state.leases,
    sessions: state.sessions,
    watches: state.watches,
    seenRevision: state.seenRevision,
    refusedUntil: state.refusedUntil,
  };
}

function copyOfSession(session: Session): SessionDraft {
  return {
    index: session.index,
    work: session.work === null ? null : copyOfWork(session.work),
    attempt: session.attempt,
    queue: session.queue,
    endpoint: session.endpoint,
    lease: session.lease,
  };
}

function copyOfWork(work: Work): Work {
  return {
    id: work.id,
    request: work.request,
    step: work.step,
    call: work.call,
    attempts: work.attempts,
    failures: work.failures,
    code: work.code,
    memo: work.memo,
    doubtful: work.doubtful,
  };
}

function copyOfWatch(watch: OpenWatch): OpenWatch {
  return {
    watchId: watch.watchId,
    phase: watch.phase,
    endpoint: watch.endpoint,
    create: watch.create,
    work: watch.work,
    nextRevision: watch.nextRevision,
    sequence: watch.sequence,
    partial: watch.partial,
    batch: watch.batch,
    batches: watch.batches,
    heardAt: watch.heardAt,
    endsAt: watch.endsAt,
    failures: watch.failures,
  };
}
