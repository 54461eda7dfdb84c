import type { Draft } from "../kernel/index.ts";
import type { ErrorCode, ErrorResponse, StoreResponse } from "../store/types.ts";
import type { ClientTurn, SessionDraft } from "./turn.ts";
import type { ClientRequest, Work } from "./types.ts";

/**
 * A request that occupies a session until it is done. Watches are excluded, because they run concurrently with the
 * session's work.
 */
export type WorkRequest = Exclude<ClientRequest, { readonly kind: "watch" }>;

/** The state of a client request in progress, narrowed to one kind of request, such as `lock` or `increment`. */
export type WorkOf<Kind extends WorkRequest["kind"]> = Work & {
  readonly request: Extract<WorkRequest, { readonly kind: Kind }>;
};

/**
 * The callbacks that implement one kind of client request, such as a lock, as a sequence of store calls; `work` is
 * always the session's current request. The session itself retries reads, and calls that were rejected and certainly
 * had no effect. These callbacks handle only the remaining cases.
 */
export interface Recipe<W extends Work> {
  /** Sends the work's first call, or finishes the work immediately. */
  begin(turn: ClientTurn, session: SessionDraft, work: Draft<W>): void;
  /** Called when a member has answered the call successfully. */
  answered(
    turn: ClientTurn,
    session: SessionDraft,
    work: Draft<W>,
    answer: Exclude<StoreResponse, ErrorResponse>,
  ): void;
  /**
   * Called when the outcome of a write is unknown: it may have been applied, or may be applied later. `error` is null
   * if no response arrived in time.
   */
  unknown(turn: ClientTurn, session: SessionDraft, work: Draft<W>, error: ErrorResponse | null): void;
  /** Called when a call has failed with an error that a retry would not fix. */
  failed(turn: ClientTurn, session: SessionDraft, work: Draft<W>, error: ErrorResponse): void;
  /** Called when the work has reached the maximum number of attempts. `code` says why the last attempt failed. */
  gaveUp(turn: ClientTurn, session: SessionDraft, work: Draft<W>, code: ErrorCode | null): void;
  /** Called when the session has held its lock or lease for the requested time. */
  held(turn: ClientTurn, session: SessionDraft, work: Draft<W>): void;
}
